package dev.kvorum.node;

import java.io.IOException;

/// The cause of a halt that is part of self-healing. Stop the member, and start it again with the same settings.
public final class RestartRequiredException extends IOException {
  private static final long serialVersionUID = 1L;

  RestartRequiredException() {
    super("the member continues to heal at its next start");
  }
}

package dev.kvorum.member.access;

import dev.kvorum.api.EtcdError;
import dev.kvorum.state.auth.Judgement;
import org.jspecify.annotations.Nullable;

/// Who may call a method, while authentication is on.
public enum Access {
  /// Everybody, and nobody asks who it is.
  ANYBODY,
  /// Whoever has signed in.
  SIGNED_IN,
  /// Who may do with these keys, users or roles what the request asks: what carries it out has to judge it.
  BY_CONTENT,
  /// Who has the role `root`.
  ROOT;

  /// What somebody is refused for; null when nothing.
  @Nullable EtcdError refusal(Judgement who) {
    return switch (this) {
      case ANYBODY, BY_CONTENT -> null;
      case SIGNED_IN -> who.signedIn();
      case ROOT -> who.ruling();
    };
  }
}

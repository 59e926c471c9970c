package dev.kvorum.healing.start;

import dev.kvorum.healing.join.StartState;
import dev.kvorum.member.bootstrap.Startup;
import java.io.IOException;

/// The end of the start. In the running member, [Succession] makes the transitions, and restarts the member for them.
record Running(Startup.Result result) implements Step {
  @Override
  public StartState state() {
    return StartState.RUNNING;
  }

  @Override
  public Step run() {
    return this;
  }

  @Override
  public void close() throws IOException {
    result.boot().close();
  }
}

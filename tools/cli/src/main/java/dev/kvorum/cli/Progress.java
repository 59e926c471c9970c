package dev.kvorum.cli;

import java.util.Timer;
import java.util.TimerTask;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Shows the progress of long work on one line of stderr, which is redrawn twice a second and erased at the end. It
/// writes only to a terminal, not to pipes or logs.
public final class Progress implements AutoCloseable {
  private static final long PERIOD_MILLIS = 500;
  private static final String CLEAR_LINE = "\r\u001b[K";

  private final Output err;
  private final @Nullable Timer timer;
  private boolean isShown;
  private boolean isOver;

  private Progress(Output err, @Nullable Timer timer) {
    this.err = err;
    this.timer = timer;
  }

  /// @param state the text to show; called on another thread
  public static Progress show(Terminal terminal, Supplier<String> state) {
    if (!terminal.showsErrors()) {
      return new Progress(terminal.err(), null);
    }
    Timer timer = new Timer("progress", true);
    Progress progress = new Progress(terminal.err(), timer);
    timer.schedule(
        new TimerTask() {
          @Override
          public void run() {
            progress.write(state.get());
          }
        },
        PERIOD_MILLIS,
        PERIOD_MILLIS);
    return progress;
  }

  private synchronized void write(String state) {
    if (!isOver) {
      isShown = true;
      err.text(CLEAR_LINE).text(state).flush();
    }
  }

  @Override
  public synchronized void close() {
    isOver = true;
    if (timer != null) {
      timer.cancel();
    }
    if (isShown) {
      err.text(CLEAR_LINE).flush();
    }
  }
}

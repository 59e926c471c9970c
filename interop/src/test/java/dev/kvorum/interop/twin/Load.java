package dev.kvorum.interop.twin;

import java.time.Duration;

/// The requests of each application during a fault. They follow a schedule and do not wait for each other, so both
/// twins get the same requests. Watches, leases and locks are there under every load.
enum Load {
  IDLE {
    @Override
    void send(Application application, int tick) {}
  },
  STEADY {
    @Override
    void send(Application application, int tick) {
      if (tick % 12 == 0) {
        application.put(100);
      } else if (tick % 12 == 6) {
        application.get();
      }
    }
  },
  /// Like [#STEADY], but the watches get their first event during the fault.
  LATE {
    @Override
    void send(Application application, int tick) {
      STEADY.send(application, tick);
    }
  },
  BURSTS {
    @Override
    void send(Application application, int tick) {
      for (int i = 0; tick % 24 == 0 && i < 3; i++) {
        application.put(4_000);
        application.get();
      }
    }
  };

  static final Duration TICK = Duration.ofMillis(100);

  /// Called once in each [#TICK]. The applications' counts begin at different numbers.
  abstract void send(Application application, int tick);
}

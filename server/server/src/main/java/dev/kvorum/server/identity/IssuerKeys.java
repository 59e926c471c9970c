package dev.kvorum.server.identity;

import com.nimbusds.jose.jwk.JWK;
import dev.kvorum.env.Clock;
import dev.kvorum.server.config.IdentityFile.KeySource;
import dev.kvorum.server.config.IdentityFile.KeysFile;
import dev.kvorum.server.config.IdentityFile.KeysUrl;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/// The last good keys of one issuer. They are read again at intervals, and when a token needs another key. Any thread.
final class IssuerKeys {
  private static final Logger LOG = LoggerFactory.getLogger(IssuerKeys.class);

  private static final long URL_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(5);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  /// Tokens with invented keys must not make the member flood the issuer.
  private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private static final int WAITING_MAX = 1_024;

  private final KeySource source;
  private final Clock clock;
  private final Runnable onChange;
  private volatile List<JWK> keys = List.of();
  private volatile String error = "";
  private volatile boolean wasRead;
  private List<Runnable> waiting = new ArrayList<>();
  private boolean isReading;
  private boolean isRetired;
  private long earliestNanos;
  private long dueNanos;

  /// @param onChange runs after the keys have changed
  IssuerKeys(KeySource source, Clock clock, Runnable onChange) {
    this.source = source;
    this.clock = clock;
    this.onChange = onChange;
    this.earliestNanos = clock.nanos();
    this.dueNanos = earliestNanos;
  }

  /// None before the first good reading.
  List<JWK> keys() {
    return keys;
  }

  /// Of the last reading; empty if it was good.
  String error() {
    return error;
  }

  /// Runs `then` after a reading that begins after this call, whether that fails or not.
  ///
  /// @return false if too many wait, or if there will be no reading
  synchronized boolean tryAwaitReading(Runnable then) {
    if (isRetired || waiting.size() == WAITING_MAX) {
      return false;
    }
    waiting.add(then);
    readIfDue();
    return true;
  }

  /// For a source that the identity file no longer names. It ends the waits.
  void retire() {
    List<Runnable> served;
    synchronized (this) {
      isRetired = true;
      served = waiting;
      waiting = new ArrayList<>();
    }
    served.forEach(Runnable::run);
  }

  /// Does not block.
  synchronized void readIfDue() {
    long now = clock.nanos();
    if (isReading || now - (waiting.isEmpty() ? dueNanos : earliestNanos) < 0) {
      return;
    }
    List<Runnable> served = waiting;
    waiting = new ArrayList<>();
    isReading = true;
    earliestNanos = now + PAUSE_NANOS;
    Thread.startVirtualThread(
        () -> {
          try {
            read();
          } finally {
            readingEnded();
            served.forEach(Runnable::run);
          }
        });
  }

  private synchronized void readingEnded() {
    isReading = false;
    long intervalNanos = error.isEmpty() ? URL_INTERVAL_NANOS : RETRY_NANOS;
    dueNanos = source instanceof KeysUrl ? clock.nanos() + intervalNanos : earliestNanos;
  }

  /// Blocks. One thread at a time.
  void read() {
    String place = source instanceof KeysUrl url ? url.url().toString() : ((KeysFile) source).file().toString();
    try {
      List<JWK> read = KeySets.read(source);
      error = "";
      if (!read.equals(keys) || !wasRead) {
        wasRead = true;
        keys = read;
        onChange.run();
        LOG.atLevel(read.isEmpty() ? Level.WARN : Level.INFO)
            .addKeyValue("source", place)
            .addKeyValue("keys", read.size())
            .log("loaded an issuer's keys; only ECDSA keys and RSA keys of at least 2048 bits count");
      }
    } catch (IOException e) {
      String now = place + ": " + e.getMessage();
      if (!now.equals(error)) {
        LOG.atWarn().addKeyValue("error", now).log("an issuer's keys cannot be used; the last good ones stay in force");
      }
      error = now;
    }
  }
}

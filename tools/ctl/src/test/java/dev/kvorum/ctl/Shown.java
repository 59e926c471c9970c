package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Bytes that tell when they hold `awaited`.
final class Shown extends ByteArrayOutputStream {
  private final String awaited;
  private final CountDownLatch seen = new CountDownLatch(1);

  Shown(String awaited) {
    this.awaited = awaited;
  }

  @Override
  public synchronized void write(byte[] bytes, int offset, int length) {
    super.write(bytes, offset, length);
    if (toString(StandardCharsets.UTF_8).contains(awaited)) {
      seen.countDown();
    }
  }

  String await() throws InterruptedException {
    assertThat(seen.await(30, TimeUnit.SECONDS)).as("%s in %s", awaited, this).isTrue();
    return toString(StandardCharsets.UTF_8);
  }
}

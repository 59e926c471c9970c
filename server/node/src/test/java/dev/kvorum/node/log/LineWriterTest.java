package dev.kvorum.node.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.Await;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Outputs that fail, hold up, go and come back.
class LineWriterTest {
  private static final long DEADLINE_MILLIS = 20_000;

  @TempDir Path directory;

  private static byte[] line(String text) {
    return (text + "\n").getBytes(UTF_8);
  }

  private static LineWriter writerTo(WritableByteChannel output) {
    return new LineWriter(output, lost -> line(lost + " lost"));
  }

  private static void await(Path file, String text) {
    await(text, () -> Files.exists(file) ? Files.readString(file) : "");
  }

  private static void await(String text, Callable<String> written) {
    Await.until(text, () -> written.call().equals(text));
  }

  /// Holds its writer up until it is let go; then takes three bytes, none, fails, and takes everything.
  private static final class Output implements WritableByteChannel {
    private final CountDownLatch arrived = new CountDownLatch(1);
    private final CountDownLatch let = new CountDownLatch(1);
    private final StringBuffer taken = new StringBuffer();
    private int calls;

    @Override
    public int write(ByteBuffer line) throws IOException {
      arrived.countDown();
      try {
        let.await();
      } catch (InterruptedException e) {
        throw new IOException(e);
      }
      int length =
          switch (++calls) {
            case 1 -> 3;
            case 2 -> 0;
            case 3 -> throw new IOException("No space left on device");
            default -> line.remaining();
          };
      taken.append(UTF_8.decode(line.slice(line.position(), length)));
      line.position(line.position() + length);
      return length;
    }

    @Override
    public boolean isOpen() {
      return true;
    }

    @Override
    public void close() {}
  }

  @Test
  void nobodyWaitsForAnOutputAndWhatIsLostMeanwhileIsCounted() throws Exception {
    Output output = new Output();
    LineWriter writer = writerTo(output);
    writer.add(line("first"));
    output.arrived.await();
    String large = "x".repeat(3 << 20);
    writer.add(line(large));
    writer.add(line(large));
    writer.add(line("small, but behind a gap"));
    assertThat(output.taken).isEmpty();
    output.let.countDown();
    await("first\n" + large + "\n2 lost\n", output.taken::toString);
    writer.add(line("last"));
    writer.end(DEADLINE_MILLIS);
    assertThat(output.taken).endsWith("2 lost\nlast\n");
  }

  @Test
  void noEndWaitsForAnOutputThatHoldsUp() throws Exception {
    Output output = new Output();
    LineWriter writer = writerTo(output);
    writer.add(line("first"));
    output.arrived.await();
    writer.end(1);
    assertThat(output.taken).isEmpty();
    output.let.countDown();
  }

  @Test
  @EnabledOnOs(value = OS.LINUX, disabledReason = "needs /dev/full")
  void loggingResumesOnceAFullDiskHasRoom() throws Exception {
    Path log = Files.createSymbolicLink(directory.resolve("log"), Path.of("/dev/full"));
    LineWriter writer = writerTo(new LogFile(log));
    writer.add(line("while full"));
    Path roomy = directory.resolve("roomy");
    Path other = Files.createSymbolicLink(directory.resolve("other"), roomy);
    Files.move(other, log, StandardCopyOption.ATOMIC_MOVE);
    writer.add(line("then"));
    await(roomy, "while full\nthen\n");
    writer.end(DEADLINE_MILLIS);
  }

  @Test
  void aFileThatWasMovedAwayIsMadeAnew() throws Exception {
    Path log = Files.createDirectory(directory.resolve("logs")).resolve("etcd.log");
    LineWriter writer = writerTo(new LogFile(log));
    writer.add(line("before"));
    await(log, "before\n");
    Files.move(log, directory.resolve("logs/old"));
    writer.add(line("after"));
    await(log, "after\n");
    Files.move(directory.resolve("logs"), directory.resolve("gone"));
    writer.add(line("while there is no directory"));
    Files.createDirectory(directory.resolve("logs"));
    await(log, "while there is no directory\n");
    writer.end(DEADLINE_MILLIS);
  }

  @Test
  void aPipeIsWrittenToAgainWhenItsReaderIsBack() throws Exception {
    Path pipe = directory.resolve("pipe");
    assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor()).isZero();
    Process reader = new ProcessBuilder("head", "-n1", pipe.toString()).start();
    LineWriter writer = writerTo(new LogFile(pipe));
    writer.add(line("one"));
    assertThat(reader.inputReader().readLine()).isEqualTo("one");
    assertThat(reader.waitFor()).isZero();
    writer.add(line("two"));
    writer.add(line("three"));
    // has both ends: it must not take the moment in which the writer opens the pipe anew for the end
    try (RandomAccessFile next = new RandomAccessFile(pipe.toFile(), "rw")) {
      assertThat(next.readLine()).isEqualTo("two");
      assertThat(next.readLine()).isEqualTo("three");
    }
    writer.end(DEADLINE_MILLIS);
  }
}

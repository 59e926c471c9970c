package dev.kvorum.bolt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.env.Disks;
import dev.kvorum.env.InvariantViolation;
import dev.kvorum.testing.SeededTest;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Pairs that go to the file as they come, when their transaction commits.
class AppendTest {
  private static final BoltOptions FAST = BoltOptions.defaults().withNoSync(true);
  private static final byte[] NAME = "a".getBytes(UTF_8);

  @TempDir Path directory;

  /// Keys from `from` to `to`, each with a value of its own length, made when they are asked for.
  private static final class Numbers implements Bucket.Pairs {
    private final int to;
    private final int longest;
    private int next;

    Numbers(int from, int to, int longest) {
      this.next = from - 1;
      this.to = to;
      this.longest = longest;
    }

    @Override
    public boolean next() {
      return ++next < to;
    }

    @Override
    public byte[] key() {
      return ByteBuffer.allocate(8).putLong(next).array();
    }

    @Override
    public byte[] value() {
      Random random = new Random(next);
      byte[] value = new byte[random.nextInt(longest)];
      random.nextBytes(value);
      return value;
    }
  }

  @SeededTest
  void whatIsAppendedIsWhatPutsWouldHaveMade(long seed) throws Exception {
    Random random = new Random(seed);
    for (int round = 0; round < 12; round++) {
      try (Bolt appended = Bolt.open(Disks.ofThisMachine(), directory.resolve("appended" + round), FAST);
          Bolt put = Bolt.open(Disks.ofThisMachine(), directory.resolve("put" + round), FAST)) {
        int longest = 1 << 1 + random.nextInt(21);
        int from = 0;
        for (int commit = 0; commit < 6; commit++) {
          int to = from + random.nextInt(random.nextBoolean() ? 4 : Math.max(5, (8 << 20) / longest / 4 % 20_000));
          try (WriteTx tx = appended.beginWrite()) {
            Bucket bucket = tx.createBucketIfAbsent(NAME);
            bucket.fillPercent(0.9);
            bucket.appendAtCommit(new Numbers(from, to, longest));
            tx.createBucketIfAbsent("other".getBytes(UTF_8)).put(NAME, NAME);
            tx.commit();
          }
          try (WriteTx tx = put.beginWrite()) {
            Bucket bucket = tx.createBucketIfAbsent(NAME);
            bucket.fillPercent(0.9);
            Numbers numbers = new Numbers(from, to, longest);
            while (numbers.next()) {
              bucket.put(numbers.key(), numbers.value());
            }
            tx.createBucketIfAbsent("other".getBytes(UTF_8)).put(NAME, NAME);
            tx.commit();
          }
          from = to;
          BoltAudit.check(appended);
          try (ReadTx ours = appended.beginRead(); ReadTx theirs = put.beginRead()) {
            assertThat(Contents.of(ours.root()).differenceFrom(Contents.of(theirs.root())))
                .as("seed " + seed)
                .isEmpty();
          }
        }
        assertThat(appended.stats().pageCount()).as("seed " + seed).isLessThan(put.stats().pageCount() * 5 / 4 + 16);
      }
    }
  }

  @Test
  void whatIsNotBehindTheLastKeyIsOurMistake() throws Exception {
    try (Bolt bolt = Bolt.open(Disks.ofThisMachine(), directory.resolve("db"), FAST)) {
      try (WriteTx tx = bolt.beginWrite()) {
        tx.createBucket(NAME).appendAtCommit(new Numbers(0, 100, 10));
        tx.commit();
      }
      WriteTx tx = bolt.beginWrite();
      Bucket bucket = Objects.requireNonNull(tx.bucket(NAME));
      bucket.appendAtCommit(new Numbers(99, 110, 10));
      assertThatThrownBy(() -> bucket.appendAtCommit(new Numbers(99, 110, 10))).isInstanceOf(InvariantViolation.class);
      assertThatThrownBy(tx::commit).isInstanceOf(InvariantViolation.class);
    }
  }
}

package dev.kvorum.interop.trial;

import dev.kvorum.rig.Conditions;
import dev.kvorum.rig.Stall;
import dev.kvorum.testing.Arguments;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/// What one seed of [Pressure] does to the cluster.
///
/// @param hasTls whether the stalled and the well-behaved clients use TLS
/// @param phases in the order of their beginnings
record PressureMix(Conditions conditions, boolean hasTls, List<Phase> phases) {
  static final int SECONDS = 18;

  /// A fault from one second of the run until another.
  record Phase(int from, int until, Fault fault) {
    @Override
    public String toString() {
      return from + "-" + until + " s " + fault;
    }
  }

  sealed interface Fault {}

  /// @param isAtLeader else at the follower that is not slow
  record Stalled(Stall stall, int count, boolean hasWideWindows, boolean isAtLeader) implements Fault {
    @Override
    public String toString() {
      String windows = !stall.isGrpcReader() ? "" : hasWideWindows ? " (open windows)" : " (closed windows)";
      return count + " " + Arguments.word(stall) + windows + at(isAtLeader);
    }
  }

  record LargeValues(int writers, int valueBytes, boolean isAtLeader) implements Fault {
    @Override
    public String toString() {
      return writers + " writers of " + valueBytes / 1_000 + " kB" + at(isAtLeader);
    }
  }

  record SlowFollower(int bytesPerSecond) implements Fault {
    @Override
    public String toString() {
      return "slow follower of " + bytesPerSecond / 1_000 + " kB/s";
    }
  }

  /// The slow follower is down for so long that it needs a snapshot.
  record FollowerDown() implements Fault {
    @Override
    public String toString() {
      return "slow follower is down";
    }
  }

  /// @param isS3 an S3 server that stops answering, or else a directory that fails
  record StoreFault(boolean isS3) implements Fault {
    @Override
    public String toString() {
      return isS3 ? "S3 hangs" : "backup directory fails";
    }
  }

  private static String at(boolean isAtLeader) {
    return isAtLeader ? " at leader" : " at follower";
  }

  /// @param given each of its values other than 0 replaces the drawn value
  static PressureMix draw(long seed, Conditions given) {
    SplittableRandom random = new SplittableRandom(seed);
    int rttMillis = oneOf(random, 0, 2, 40);
    int mebibytes = seed % 2 == 0 ? 512 : 256; // any range of seeds has both sizes equally often
    Conditions conditions =
        given
            .withRtt(given.rttMillis() == 0 ? rttMillis : given.rttMillis())
            .withMemory(given.memoryMebibytes() == 0 ? mebibytes : given.memoryMebibytes());
    boolean hasTls = random.nextInt(3) == 0;
    int divisor = hasTls ? 4 : 1; // the handshakes take processor time on both sides
    List<Phase> phases = new ArrayList<>();
    for (int i = random.nextInt(2, 4); i > 0; i--) {
      phases.add(phase(random, readers(random, divisor)));
    }
    for (int i = random.nextInt(1, 3); i > 0; i--) {
      Stall stall = oneOf(random, Stall.HEADERS, Stall.MESSAGE, Stall.GATEWAY_HEADERS, Stall.GATEWAY_BODY);
      int count = random.nextInt(100, 401) / (hasTls ? 2 * divisor : 1); // and so does the encryption of their data
      phases.add(phase(random, new Stalled(stall, count, false, isAtLeader(random))));
    }
    if (random.nextInt(4) > 0) {
      int valueBytes = oneOf(random, 300_000, 1_000_000, 1_400_000);
      phases.add(phase(random, new LargeValues(random.nextInt(2, 33), valueBytes, isAtLeader(random))));
    }
    if (random.nextInt(3) > 0) {
      Phase slow = phase(random, new SlowFollower(oneOf(random, 100_000, 300_000, 3_000_000)));
      phases.add(new Phase(slow.from(), SECONDS, slow.fault()));
      if (random.nextBoolean()) {
        phases.add(new Phase(slow.from(), slow.from() + 3, new FollowerDown()));
      }
    }
    if (random.nextInt(3) > 0) {
      phases.add(phase(random, new StoreFault(random.nextInt(3) > 0)));
    }
    phases.sort(Comparator.comparingInt(Phase::from));
    return new PressureMix(conditions, hasTls, List.copyOf(phases));
  }

  private static Stalled readers(SplittableRandom random, int divisor) {
    Stall stall =
        oneOf(
            random, Stall.WATCH, Stall.WATCH, Stall.WATCH_HISTORY, Stall.GATEWAY_WATCH, Stall.RANGE,
            Stall.GATEWAY_RANGE, Stall.SNAPSHOT);
    int countMax =
        switch (stall) {
          case WATCH, WATCH_HISTORY, GATEWAY_WATCH -> 1_000;
          case SNAPSHOT -> 100;
          default -> 300;
        };
    int count = random.nextInt(countMax * 3 / 10, countMax + 1) / divisor;
    return new Stalled(stall, count, random.nextBoolean(), isAtLeader(random));
  }

  private static boolean isAtLeader(SplittableRandom random) {
    return random.nextInt(3) > 0;
  }

  /// Faults must also occur alone: a member that refuses writes beside stalled senders has no events for its watchers.
  private static Phase phase(SplittableRandom random, Fault fault) {
    int from = random.nextInt(0, SECONDS - 6);
    return new Phase(from, Math.min(SECONDS, from + random.nextInt(7, 13)), fault);
  }

  @SafeVarargs
  private static <T> T oneOf(SplittableRandom random, T... choices) {
    return choices[random.nextInt(choices.length)];
  }

  boolean has(Fault fault) {
    return phases.stream().map(Phase::fault).anyMatch(fault::equals);
  }

  @Override
  public String toString() {
    return "%d MiB, rtt %d ms, %s; %s"
        .formatted(
            conditions.memoryMebibytes(),
            conditions.rttMillis(),
            hasTls ? "TLS" : "plain",
            phases.stream().map(Phase::toString).collect(Collectors.joining(", ")));
  }
}

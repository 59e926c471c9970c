package dev.kvorum.api.doctor;

import dev.kvorum.api.doctor.DelayFacts.Delay;
import dev.kvorum.api.doctor.DelayFacts.Waits;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Clients that fair admission has refused, or has delayed for long.
final class DelayRules {
  private static final long LONG_MILLIS = 500;

  /// Less waiting in all says nothing about a client.
  private static final long NANOS_MIN = 5_000_000_000L;

  private DelayRules() {}

  /// Only the worst client for each member and resource is reported.
  static void check(ClusterFacts cluster, List<Finding> findings) {
    for (ExaminedMember member : cluster.answering()) {
      DelayFacts facts = member.facts().delays();
      Set<String> reported = new HashSet<>();
      for (Delay delay : facts.delays()) {
        // The short waits of a client's quiet connections must not hide a noisy one.
        boolean isLong = hasWaited(facts, delay) && (isLong(delay.waits()) || isLong(delay.ofConnection()));
        if ((isLong || delay.refused() > 0) && reported.add(delay.resource())) {
          findings.add(delayed(member, delay));
        }
      }
    }
  }

  private static boolean isLong(Waits waits) {
    return waits.nanos() >= NANOS_MIN && waits.meanMillis() >= LONG_MILLIS;
  }

  /// The wait for a leader also counts as a delay, but no client has caused it.
  private static boolean hasWaited(DelayFacts facts, Delay delay) {
    return delay.waits().nanos() >= NANOS_MIN && !(delay.isOfWrites() && facts.hasLackedLeader());
  }

  /// A sentence for the findings that heavy writes through any member can cause, or the empty string.
  static String heavyWritesNotice(ClusterFacts cluster) {
    for (ExaminedMember member : cluster.answering()) {
      DelayFacts facts = member.facts().delays();
      for (Delay delay : facts.delays()) {
        if (delay.isOfWrites() && hasWaited(facts, delay)) {
          return "Check the load first: " + delay.clientText() + " sends member " + member.label()
              + " more writes than the cluster can take, as etcdctl top shows. ";
        }
      }
    }
    return "";
  }

  private static Finding delayed(ExaminedMember member, Delay delay) {
    List<String> sentences = new ArrayList<>();
    sentences.add(
        "In the last " + Figures.time(DelayFacts.SECONDS) + ", member " + member.label() + " has limited "
            + delay.clientText() + " for " + resourceText(delay.resource()) + ".");
    if (delay.waits().count() > 0) {
      sentences.add(requests(delay.waits().count()) + " waited, for " + mean(delay.waits()) + ".");
    }
    if (delay.refused() > 0) {
      sentences.add(requests(delay.refused()) + " failed with \"too many requests\".");
    }
    if (!delay.connection().isEmpty()) {
      String wait = delay.ofConnection().count() == 0 ? "" : ", with " + mean(delay.ofConnection());
      sentences.add("The most affected connection is from " + delay.connection() + wait + ".");
    }
    return new Finding(
        Problem.CLIENT_DELAYED, false, member.id(), String.join(" ", sentences),
        advice(delay.resource()) + " The command shows all delayed clients, and what they ask for.",
        member.etcdctl("top --window 5m"));
  }

  private static String mean(Waits waits) {
    return waits.meanMillis() + " ms on average";
  }

  private static String requests(long count) {
    return Figures.count(count, "request", "requests");
  }

  private static String resourceText(String resource) {
    return switch (resource) {
      case "log" -> "room in the log";
      case "apply" -> "time to apply writes";
      case "workers" -> "the threads that read";
      case "large_reads" -> "large reads";
      case "passwords" -> "password checks";
      default -> resource;
    };
  }

  private static String advice(String resource) {
    return switch (resource) {
      case "log" ->
          "Let the client send fewer or smaller writes at once, unless this is a bulk load. If it sends few, check the"
              + " members' disks.";
      case "apply" -> "Let the client compare or delete smaller ranges, or do so less often.";
      case "workers", "large_reads" ->
          "Let the client read in pages and without sorting, or watch the keys instead of listing them again.";
      case "passwords" -> "Let the client reuse its token, or sign in with a certificate.";
      case "memory" -> "Let the client send fewer large requests at once, or raise the member's memory limit.";
      default -> "Let the client send fewer requests at once.";
    };
  }
}

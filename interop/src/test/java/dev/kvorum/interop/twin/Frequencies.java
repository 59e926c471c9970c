package dev.kvorum.interop.twin;

import java.util.ArrayList;
import java.util.List;

/// Decides which harms the server has in clearly more plays than etcd, and when a scenario has been played enough.
///
/// It follows the harms of the first play. A harm's *lead* is the number of plays in which the server has it, less
/// those in which etcd has it. A harm counts with a lead of three in ten plays. If etcd has such a harm too, chance
/// decides who gets it, and two equal servers often differ by three. That harm needs a lead of six.
///
/// A harm is dismissed as soon as its lead grows more slowly than that. So a harm that occurs once costs four plays.
final class Frequencies {
  static final int PLAYS_MAX = 10;

  private static final int LEAD = 3;

  /// A lead of this size also ends the plays early.
  private static final int LEAD_BY_CHANCE = 6;

  /// @param finding as in the first play
  /// @param onlyHere the number of plays in which only the server had it
  record Count(Finding finding, int onlyHere, int onlyOnEtcd, int plays) {
    private int lead() {
      return onlyHere - onlyOnEtcd;
    }

    private Count plus(Comparison play) {
      return new Count(finding, onlyHere + countIn(play.worse()), onlyOnEtcd + countIn(play.better()), plays + 1);
    }

    private int countIn(List<Finding> findings) {
      return findings.stream().anyMatch(finding::repeats) ? 1 : 0;
    }
  }

  private final int playsMax;
  private final List<Count> followed = new ArrayList<>();
  private final List<Count> dismissed = new ArrayList<>();
  private final List<Finding> onEtcd = new ArrayList<>();
  private int plays;

  /// @param playsMax with three or fewer, a harm must occur in each
  Frequencies(int playsMax) {
    this.playsMax = playsMax;
  }

  void add(Comparison play) {
    if (plays++ == 0) {
      play.worse().forEach(finding -> followed.add(new Count(finding, 0, 0, 0)));
    }
    onEtcd.addAll(play.better());
    onEtcd.addAll(play.onEtcd());
    followed.replaceAll(count -> count.plus(play));
    followed.stream().filter(count -> count.lead() * playsMax < leadNeeded(count) * plays).forEach(dismissed::add);
    followed.removeAll(dismissed);
  }

  private int leadNeeded(Count count) {
    return Math.min(playsMax, onEtcd.stream().anyMatch(count.finding()::resembles) ? LEAD_BY_CHANCE : LEAD);
  }

  boolean needsAnotherPlay() {
    boolean isOpen = !followed.isEmpty() && followed.stream().allMatch(count -> count.lead() < LEAD_BY_CHANCE);
    return plays == 0 || (plays < playsMax && isOpen);
  }

  int plays() {
    return plays;
  }

  /// After the last play.
  List<Count> clear() {
    return followed.stream().filter(count -> count.lead() >= leadNeeded(count)).toList();
  }

  /// The other harms of the first play.
  List<Count> unclear() {
    List<Count> unclear = new ArrayList<>(dismissed);
    unclear.addAll(followed);
    unclear.removeAll(clear());
    return unclear;
  }
}

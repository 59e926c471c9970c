package dev.kvorum.interop.twin;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// The chance in one scenario of a [Family].
final class Dice {
  private final int turn;
  /// The same for all scenarios of the family.
  private final SplittableRandom orders;
  private final SplittableRandom random;

  /// @param turn how many scenarios of the family precede this one
  Dice(long seed, Family family, int turn) {
    this.turn = turn;
    orders = new SplittableRandom(new SplittableRandom(seed).nextLong() + family.ordinal());
    random = new SplittableRandom(orders.nextLong() + turn);
  }

  /// The scenarios of a family take each choice once, in a random order, and then begin again. For that, they must all
  /// make the same calls of this method in the same order.
  <T> T inTurn(List<T> choices) {
    List<T> order = new ArrayList<>(choices);
    Collections.shuffle(order, new SplittableRandom(orders.nextLong() + turn / order.size()));
    return order.get(turn % order.size());
  }

  <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  boolean flip() {
    return random.nextBoolean();
  }

  /// Each order of magnitude is equally likely.
  int between(int min, int max) {
    return (int) Math.round(min * Math.pow((double) max / min, random.nextDouble()));
  }
}

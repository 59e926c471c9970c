package dev.kvorum.testing;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// For tests that go through all inputs.
public final class Combinations {
  private Combinations() {}

  /// Every list of `size` elements from `choices`. The lists are made when they are read.
  public static <T> List<List<T>> of(List<T> choices, int size) {
    int count = Math.toIntExact(Math.round(Math.pow(choices.size(), size)));
    return new AbstractList<>() {
      @Override
      public int size() {
        return count;
      }

      @Override
      public List<T> get(int index) {
        Objects.checkIndex(index, count);
        List<T> chosen = new ArrayList<>(size);
        for (int weight = count; chosen.size() < size; ) {
          weight /= choices.size();
          chosen.add(choices.get(index / weight % choices.size()));
        }
        return chosen;
      }
    };
  }
}

package dev.kvorum.testing;

import java.util.List;
import java.util.stream.Stream;

/// For tests that go through all inputs.
public final class Combinations {
  private Combinations() {}

  /// Every list of `size` elements from `choices`.
  public static <T> List<List<T>> of(List<T> choices, int size) {
    List<List<T>> all = List.of(List.of());
    for (int i = 0; i < size; i++) {
      all =
          all.stream()
              .flatMap(start -> choices.stream().map(next -> Stream.concat(start.stream(), Stream.of(next)).toList()))
              .toList();
    }
    return all;
  }
}

package dev.kvorum.recipes;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Keys;
import dev.kvorum.client.NotDoneException;
import dev.kvorum.client.Transaction;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/// A 64-bit number that many processes change atomically. A call that returns has taken effect exactly once, so
/// increments never return the same number twice. It does not guarantee numbers without gaps: a call that throws an
/// `UnknownOutcomeException` has taken effect once or not at all. A restore of the cluster sets the counter back.
///
/// The key holds the number as decimal text, and a missing key counts as 0. Any other value causes an
/// [InvalidValueException], and is not overwritten.
public final class Counter {
  private final Keys keys;
  private final String key;

  public Counter(Etcd etcd, String key) {
    this.keys = etcd.keys();
    this.key = Names.require(key, "the key of the counter");
  }

  public long get() {
    return parse(keys.get(key).map(KeyValue::text));
  }

  public long incrementAndGet() {
    return addAndGet(1);
  }

  /// Concurrent calls take turns, and do not fail because of each other. For many IDs a second, reserve a block of
  /// them with one call.
  ///
  /// @throws ArithmeticException if the counter would overflow; it is unchanged then
  public long addAndGet(long delta) {
    return update(
        transaction -> {
          long next = Math.addExact(parse(transaction.get(key)), delta);
          transaction.put(key, Long.toString(next));
          return next;
        });
  }

  /// @return false if the counter is not `expected`
  public boolean compareAndSet(long expected, long next) {
    return update(
        transaction -> {
          boolean matches = parse(transaction.get(key)) == expected;
          if (matches) {
            transaction.put(key, Long.toString(next));
          }
          return matches;
        });
  }

  /// Conflicts show that the cluster works, so a transaction that they have kept from committing in time starts again.
  private <T> T update(Function<Transaction, T> function) {
    while (true) {
      AtomicInteger attempts = new AtomicInteger();
      try {
        return keys.transact(
            transaction -> {
              T result = function.apply(transaction);
              attempts.incrementAndGet();
              return result;
            });
      } catch (NotDoneException e) {
        if (attempts.get() == 0 || e.code() != GrpcCode.DEADLINE_EXCEEDED) {
          throw e;
        }
      }
    }
  }

  private long parse(Optional<String> text) {
    try {
      return text.map(ValueSyntax::parseLong).orElse(0L);
    } catch (NumberFormatException e) {
      throw new InvalidValueException(key, "expected a decimal 64-bit number", e);
    }
  }
}

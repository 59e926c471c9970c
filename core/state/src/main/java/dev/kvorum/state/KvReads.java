package dev.kvorum.state;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.keys.KeyNumber;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvTxn;
import dev.kvorum.state.keys.KvView;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/// What guards are evaluated against: the store inside a write transaction, or a published view.
interface KvReads {
  /// The key values of `keys` there are now, one after another: a guard may be on a million.
  void forEach(KeyRange keys, Predicate<byte[]> visitor) throws CorruptionException;

  /// The same for a number that the index knows.
  void forEach(KeyRange keys, KeyNumber number, LongPredicate visitor);

  /// Throws what a range of a txn at `revision` would be refused with: 0 is the latest, anything else must lie within
  /// history (a negative number too, unlike in a range outside a txn).
  void checkRevision(long revision);

  static KvReads of(KvTxn txn) {
    return new KvReads() {
      @Override
      public void forEach(KeyRange keys, Predicate<byte[]> visitor) throws CorruptionException {
        txn.forEach(keys, visitor);
      }

      @Override
      public void forEach(KeyRange keys, KeyNumber number, LongPredicate visitor) {
        txn.forEach(keys, number, visitor);
      }

      @Override
      public void checkRevision(long revision) {
        txn.checkRevision(revision);
      }
    };
  }

  static KvReads of(KvView view) {
    return new KvReads() {
      @Override
      public void forEach(KeyRange keys, Predicate<byte[]> visitor) throws CorruptionException {
        view.forEach(keys, visitor);
      }

      @Override
      public void forEach(KeyRange keys, KeyNumber number, LongPredicate visitor) {
        view.forEach(keys, number, visitor);
      }

      @Override
      public void checkRevision(long revision) {
        if (revision > view.currentRevision()) {
          throw EtcdException.of(EtcdError.FUTURE_REV);
        }
        if (revision != 0 && revision < view.compactRevision()) {
          throw EtcdException.of(EtcdError.COMPACTED);
        }
      }
    };
  }
}

package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import org.jspecify.annotations.Nullable;

/// One request to the cluster.
///
/// @param method its path, such as `etcdserverpb.KV/Range`
/// @param effect of sending it twice
/// @param settled the error that a retry gets if the first attempt succeeded; the result is then `done`
record Request<R>(
    String method, byte[] message, Decoder<R> decoder, Effect effect, @Nullable EtcdError settled, @Nullable R done) {
  /// The effect of sending a request twice.
  enum Effect {
    /// Nothing: it only reads.
    READ,
    /// No more than asking once.
    REPEATABLE,
    /// A retry would be a second write, which could overwrite another client's write.
    ONCE
  }

  /// Reads an answer.
  interface Decoder<R> {
    R decode(ProtoReader in) throws WireFormatException;
  }

  static <R> Request<R> of(Effect effect, String method, byte[] message, Decoder<R> decoder) {
    return new Request<>(method, message, decoder, effect, null, null);
  }

  /// A request that may be retried, because the error `settled` shows that an earlier attempt succeeded.
  static <R> Request<R> settledBy(
      EtcdError settled, R done, String method, byte[] message, Decoder<R> decoder) {
    return new Request<>(method, message, decoder, Effect.REPEATABLE, settled, done);
  }

  /// A message whose only field is a number.
  static byte[] withNumber(int field, long value) {
    ProtoWriter out = new ProtoWriter(16);
    out.number(field, value);
    return out.toByteArray();
  }

  Request<R> repeatable() {
    return effect == Effect.ONCE ? new Request<>(method, message, decoder, Effect.REPEATABLE, settled, done) : this;
  }
}

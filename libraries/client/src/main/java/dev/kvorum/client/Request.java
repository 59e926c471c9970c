package dev.kvorum.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import org.jspecify.annotations.Nullable;

/// One question to the cluster.
///
/// @param method its path, such as `etcdserverpb.KV/Range`
/// @param effect what it does when asked twice
/// @param settled how a repeated question is refused whose first was done, though no answer came: then it is `done`
record Request<R>(
    String method, byte[] message, Decoder<R> decoder, Effect effect, @Nullable EtcdError settled, @Nullable R done) {
  /// What asking twice does.
  enum Effect {
    /// Nothing: it only reads.
    READ,
    /// No more than asking once.
    REPEATABLE,
    /// Another write, maybe over one that somebody else has made in between.
    ONCE
  }

  /// Reads an answer.
  interface Decoder<R> {
    R decode(ProtoReader in) throws WireFormatException;
  }

  static <R> Request<R> of(Effect effect, String method, byte[] message, Decoder<R> decoder) {
    return new Request<>(method, message, decoder, effect, null, null);
  }

  /// One that may be repeated, since a refusal with `settled` tells that it has been done before.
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

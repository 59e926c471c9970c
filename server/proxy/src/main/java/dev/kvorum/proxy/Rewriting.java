package dev.kvorum.proxy;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Status;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Transforms a method's encoded messages as they pass through the proxy.
record Rewriting(UnaryOperator<byte[]> requests, UnaryOperator<byte[]> answers) {
  static final UnaryOperator<byte[]> UNCHANGED = UnaryOperator.identity();
  static final Rewriting NONE = new Rewriting(UNCHANGED, UNCHANGED);

  /// Turns a function on messages into a function on their bytes.
  static <M extends MessageLite> UnaryOperator<byte[]> of(
      Parser<M> parser, Function<M, MessageLite> change) {
    return encoded -> {
      try {
        return change.apply(parser.parseFrom(encoded)).toByteArray();
      } catch (InvalidProtocolBufferException e) {
        throw Status.INTERNAL.withDescription("grpc: error unmarshalling request: " + e.getMessage())
            .asRuntimeException();
      }
    };
  }

  /// Applies `outer` to each request before this rewriting, and to each answer after it.
  Rewriting inside(Rewriting outer) {
    return new Rewriting(
        encoded -> request(outer.request(encoded)),
        outer.changesAnswers() ? encoded -> outer.answer(answer(encoded)) : answers);
  }

  /// If not, a response can be passed on in pieces.
  boolean changesAnswers() {
    return !answers.equals(UNCHANGED);
  }

  byte[] request(byte[] encoded) {
    return requests.apply(encoded);
  }

  byte[] answer(byte[] encoded) {
    return answers.apply(encoded);
  }
}

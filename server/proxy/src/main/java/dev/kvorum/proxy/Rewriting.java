package dev.kvorum.proxy;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.Status;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// What becomes of the messages of a method on their way through a proxy, encoded as they are.
record Rewriting(UnaryOperator<byte[]> requests, UnaryOperator<byte[]> answers) {
  static final Rewriting NONE = new Rewriting(UnaryOperator.identity(), UnaryOperator.identity());

  /// A change of messages as one of their bytes.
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

  /// This, of requests that `first` has changed.
  Rewriting after(UnaryOperator<byte[]> first) {
    return new Rewriting(encoded -> request(first.apply(encoded)), answers);
  }

  byte[] request(byte[] encoded) {
    return requests.apply(encoded);
  }

  byte[] answer(byte[] encoded) {
    return answers.apply(encoded);
  }
}

package dev.kvorum.server.grpc;

import dev.kvorum.api.Encoded;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.io.InputStream;

/// Method descriptors over raw bytes: requests are parsed by the handlers, which can then refuse as etcd does, and
/// answers come encoded.
final class RpcMethod {
  private RpcMethod() {}

  static MethodDescriptor<byte[], Encoded> of(MethodDescriptor<?, ?> generated) {
    return of(generated.getFullMethodName(), generated.getType());
  }

  static MethodDescriptor<byte[], Encoded> of(String fullName, MethodType type) {
    return MethodDescriptor.<byte[], Encoded>newBuilder()
        .setFullMethodName(fullName)
        .setType(type)
        .setRequestMarshaller(RawMessage.INSTANCE)
        .setResponseMarshaller(Whole.INSTANCE)
        .build();
  }

  /// The same for a single answer, which is an [Encoded] or a [PiecedMessage].
  static MethodDescriptor<byte[], Object> unary(String fullName) {
    return MethodDescriptor.<byte[], Object>newBuilder()
        .setFullMethodName(fullName)
        .setType(MethodType.UNARY)
        .setRequestMarshaller(RawMessage.INSTANCE)
        .setResponseMarshaller(WholeOrPieces.INSTANCE)
        .build();
  }

  private enum Whole implements MethodDescriptor.Marshaller<Encoded> {
    INSTANCE;

    @Override
    public InputStream stream(Encoded value) {
      return new WholeMessage(value);
    }

    @Override
    public Encoded parse(InputStream stream) {
      throw new UnsupportedOperationException("a server parses no answers");
    }
  }

  private enum WholeOrPieces implements MethodDescriptor.Marshaller<Object> {
    INSTANCE;

    @Override
    public InputStream stream(Object value) {
      return value instanceof Encoded whole ? new WholeMessage(whole) : (PiecedMessage) value;
    }

    @Override
    public Object parse(InputStream stream) {
      throw new UnsupportedOperationException("a server parses no answers");
    }
  }
}

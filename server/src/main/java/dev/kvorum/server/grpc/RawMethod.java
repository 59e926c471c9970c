package dev.kvorum.server.grpc;

import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import java.io.InputStream;

/// Method descriptors for encoded messages.
enum RawMethod implements MethodDescriptor.Marshaller<InputStream> {
  RESPONSES;

  static MethodDescriptor<byte[], InputStream> of(String fullName, boolean unary) {
    return MethodDescriptor.newBuilder(RawMessage.INSTANCE, RESPONSES)
        .setFullMethodName(fullName)
        .setType(unary ? MethodType.UNARY : MethodType.BIDI_STREAMING)
        .build();
  }

  @Override
  public InputStream stream(InputStream response) {
    return response;
  }

  @Override
  public InputStream parse(InputStream stream) {
    throw new UnsupportedOperationException("a server parses no responses");
  }
}

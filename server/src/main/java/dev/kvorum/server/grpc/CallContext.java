package dev.kvorum.server.grpc;

import dev.kvorum.node.call.RequestHeaders;
import io.grpc.Metadata;

/// Reads the metadata of grpc-java as [RequestHeaders].
public final class CallContext {
  private CallContext() {}

  public static RequestHeaders of(Metadata headers) {
    return name -> headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
  }
}

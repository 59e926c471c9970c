package dev.kvorum.proxy;

import dev.kvorum.node.call.RequestHeaders;
import dev.kvorum.node.call.SendAway;
import dev.kvorum.server.http2.HeaderFields;
import io.grpc.Metadata;
import java.util.Base64;
import java.util.Set;

/// Converts between the headers of a client's request and grpc-java's [Metadata].
final class RequestMetadata {
  /// These describe the client's connection. The connection to a member has its own.
  private static final Set<String> TRANSPORT_HEADERS =
      Set.of(
          "host", "te", "content-type", "content-length", "grpc-timeout", "grpc-encoding", "grpc-accept-encoding",
          SendAway.RESUMES_HEADER);

  private RequestMetadata() {}

  static Metadata of(HeaderFields headers) {
    Metadata metadata = new Metadata();
    headers.forEach((name, value) -> add(metadata, name, value));
    return metadata;
  }

  /// @return false if the field is left out, because it belongs to the transport or is not valid gRPC metadata
  private static boolean add(Metadata metadata, String name, String value) {
    if (TRANSPORT_HEADERS.contains(name)) {
      return false;
    }
    try {
      if (name.endsWith(Metadata.BINARY_HEADER_SUFFIX)) {
        for (String part : value.split(",", -1)) {
          metadata.put(Metadata.Key.of(name, Metadata.BINARY_BYTE_MARSHALLER), Base64.getDecoder().decode(part.trim()));
        }
      } else {
        metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
      }
      return true;
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }

  static RequestHeaders asHeaders(Metadata metadata) {
    return name -> metadata.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
  }
}

package dev.kvorum.server.front;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.node.call.CallAccount;
import dev.kvorum.node.call.CallListener;
import dev.kvorum.server.http2.HeaderFields;
import dev.kvorum.server.http2.Http2Connection;
import dev.kvorum.server.http2.Http2Stream;
import dev.kvorum.server.http2.StreamHandler;
import dev.kvorum.server.http2.StreamListener;
import java.util.function.Function;

/// Starts a [GrpcCall] for each valid gRPC request of one connection, and rejects the others as grpc-go does.
final class GrpcRequests implements StreamHandler {
  private final GrpcClient client;
  private final Function<GrpcCall, CallListener> calls;
  private final MemoryBudget memory;
  private final int messageBytesMax;

  GrpcRequests(
      Http2Connection connection, Function<GrpcCall, CallListener> calls, MemoryBudget memory, int messageBytesMax) {
    this.client = GrpcClient.of(connection.channel());
    this.calls = calls;
    this.memory = memory;
    this.messageBytesMax = messageBytesMax;
  }

  /// Whether the content type is `application/grpc`, with or without a subtype or parameters.
  static boolean isGrpc(HeaderFields headers) {
    String type = headers.contentType();
    int end = GrpcHeaders.CONTENT_TYPE.length();
    return type.startsWith(GrpcHeaders.CONTENT_TYPE)
        && (type.length() == end || type.charAt(end) == '+' || type.charAt(end) == ';');
  }

  @Override
  public StreamListener open(Http2Stream stream, HeaderFields headers) {
    if (!isGrpc(headers)) {
      String text = "invalid gRPC request content-type " + quoted(headers.contentType());
      return reject(stream, 415, GrpcCode.INVALID_ARGUMENT, text);
    }
    String timeout = headers.get("grpc-timeout");
    long timeoutNanos = timeout == null ? GrpcCall.NO_TIMEOUT : GrpcTimeout.parse(timeout);
    if (timeoutNanos == GrpcTimeout.MALFORMED) {
      return reject(stream, 400, GrpcCode.INTERNAL, "malformed grpc-timeout: " + timeout);
    }
    if (headers.authority() == null) {
      return reject(stream, 400, GrpcCode.INTERNAL, "no host or :authority header present");
    }
    if (!headers.method().equals("POST")) {
      String text = "Received a HEADERS frame with :method " + quoted(headers.method()) + " which should be POST";
      return reject(stream, 405, GrpcCode.INTERNAL, text);
    }
    if (timeoutNanos == 0) {
      return reject(stream, 200, GrpcCode.DEADLINE_EXCEEDED, "context deadline exceeded");
    }
    if (!headers.path().startsWith("/")) {
      return reject(stream, 200, GrpcCode.UNIMPLEMENTED, "malformed method name: " + quoted(headers.path()));
    }
    String encoding = headers.get("grpc-encoding");
    boolean gzip = "gzip".equals(encoding);
    if (encoding != null && !gzip && !encoding.isEmpty() && !encoding.equals("identity")) {
      String text = "grpc: Decompressor is not installed for grpc-encoding " + quoted(encoding);
      return reject(stream, 200, GrpcCode.UNIMPLEMENTED, text);
    }
    stream.cancelAfter(timeoutNanos);
    CallAccount account = new CallAccount(memory, headers.sizeBytes());
    GrpcCall call = new GrpcCall(client, stream, headers, timeoutNanos, account);
    GrpcReceiver receiver = new GrpcReceiver(call, messageBytesMax, gzip);
    receiver.start(calls);
    return receiver;
  }

  private static StreamListener reject(Http2Stream stream, int httpStatus, GrpcCode code, String text) {
    stream.sendTrailers(GrpcHeaders.trailersOnly(httpStatus, code, text));
    return StreamListener.NONE;
  }

  private static String quoted(String text) {
    return '"' + text + '"';
  }
}

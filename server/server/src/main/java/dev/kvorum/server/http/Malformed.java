package dev.kvorum.server.http;

import io.netty.handler.codec.TooLongFrameException;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpRequest;
import org.jspecify.annotations.Nullable;

/// Refuses malformed requests as Go's servers do. The connection cannot be used afterwards.
final class Malformed {
  private Malformed() {}

  /// @return null when `request` is well-formed
  static @Nullable HttpAnswer refusal(HttpRequest request) {
    if (request.decoderResult().isFailure()) {
      return request.decoderResult().cause() instanceof TooLongFrameException
          ? HttpAnswer.plain(431, "431 Request Header Fields Too Large")
          : badRequest();
    }
    int hosts = request.headers().getAll(HttpHeaderNames.HOST).size();
    if (hosts == 0 && !AnswerStream.isOld(request)) {
      return HttpAnswer.plain(400, "400 Bad Request: missing required Host header");
    }
    if (hosts > 1) {
      return badRequest();
    }
    String expectation = request.headers().get(HttpHeaderNames.EXPECT);
    if (expectation != null && !HttpHeaderValues.CONTINUE.contentEqualsIgnoreCase(expectation)) {
      return HttpAnswer.empty(417);
    }
    return HttpQuery.namesPath(request) ? null : badRequest();
  }

  private static HttpAnswer badRequest() {
    return HttpAnswer.plain(400, "400 Bad Request");
  }
}

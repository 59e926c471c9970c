package dev.kvorum.server.front;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.server.http2.HeaderBlock;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/// The header blocks of gRPC responses. The two that a successful call needs are encoded once.
final class GrpcHeaders {
  static final String CONTENT_TYPE = "application/grpc";
  static final HeaderBlock RESPONSE = response(200).build();

  private static final HeaderBlock OK = withStatus(HeaderBlock.trailers(), GrpcCode.OK, "");
  private static final HexFormat HEX = HexFormat.of().withUpperCase();

  private GrpcHeaders() {}

  static HeaderBlock trailers(GrpcCode code, String text) {
    return code == GrpcCode.OK && text.isEmpty() ? OK : withStatus(HeaderBlock.trailers(), code, text);
  }

  /// The only block of a response without messages.
  static HeaderBlock trailersOnly(int httpStatus, GrpcCode code, String text) {
    return withStatus(response(httpStatus), code, text);
  }

  private static HeaderBlock.Builder response(int httpStatus) {
    return HeaderBlock.response(httpStatus).add("content-type", CONTENT_TYPE);
  }

  private static HeaderBlock withStatus(HeaderBlock.Builder block, GrpcCode code, String text) {
    block.add("grpc-status", Integer.toString(code.number()));
    if (!text.isEmpty()) {
      block.add("grpc-message", percentEncoded(text));
    }
    return block.build();
  }

  /// A space at either end is encoded too, because HTTP/2 forbids it in a field value.
  private static String percentEncoded(String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    StringBuilder encoded = new StringBuilder(bytes.length);
    for (int i = 0; i < bytes.length; i++) {
      byte next = bytes[i];
      boolean innerSpace = next == ' ' && i > 0 && i < bytes.length - 1;
      if (innerSpace || next > ' ' && next <= '~' && next != '%') {
        encoded.append((char) next);
      } else {
        HEX.toHexDigits(encoded.append('%'), next);
      }
    }
    return encoded.toString();
  }
}

package dev.kvorum.client.rpc;

import dev.kvorum.api.GrpcCode;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What the headers and trailers of an answer say about how its call went.
final class Status {
  private static final String GRPC = "application/grpc";

  private Status() {}

  /// Whether these headers come before those of the answer (HTTP's 1xx).
  static boolean isInterim(Map<String, String> headers) {
    return headers.getOrDefault(":status", "").startsWith("1");
  }

  /// @param headers the first of an answer
  /// @throws CallException when it is not gRPC's: of a proxy, or of some other program on that port
  static void requireGrpc(Map<String, String> headers) throws CallException {
    String type = headers.getOrDefault("content-type", "");
    if (type.equals(GRPC) || type.startsWith(GRPC + "+") || type.startsWith(GRPC + ";")) {
      return;
    }
    CallException given = headers.containsKey("grpc-status") ? of(headers) : null;
    if (given != null) {
      throw given; // a proxy's own gRPC status has priority over its HTTP status
    }
    String status = headers.get(":status");
    String typeText =
        type.isEmpty()
            ? "malformed header: missing HTTP content-type"
            : "transport: received unexpected content-type \"" + type + "\"";
    throw status == null
        ? new CallException(GrpcCode.INTERNAL, "malformed header: missing HTTP status; " + typeText, true)
        : new CallException(codeOf(status), unexpected(status) + "; " + typeText, true);
  }

  private static String unexpected(String httpStatus) {
    String reason =
        switch (httpStatus) {
          case "200" -> " (OK)";
          case "400" -> " (Bad Request)";
          case "401" -> " (Unauthorized)";
          case "403" -> " (Forbidden)";
          case "404" -> " (Not Found)";
          case "413" -> " (Request Entity Too Large)";
          case "429" -> " (Too Many Requests)";
          case "500" -> " (Internal Server Error)";
          case "502" -> " (Bad Gateway)";
          case "503" -> " (Service Unavailable)";
          case "504" -> " (Gateway Timeout)";
          default -> "";
        };
    return "unexpected HTTP status code received from server: " + httpStatus + reason;
  }

  /// gRPC's table for answers that come from something else on the way.
  private static GrpcCode codeOf(String httpStatus) {
    return switch (httpStatus) {
      case "400" -> GrpcCode.INTERNAL;
      case "401" -> GrpcCode.UNAUTHENTICATED;
      case "403" -> GrpcCode.PERMISSION_DENIED;
      case "404" -> GrpcCode.UNIMPLEMENTED;
      case "429", "502", "503", "504" -> GrpcCode.UNAVAILABLE;
      default -> GrpcCode.UNKNOWN;
    };
  }

  /// @param trailers the last headers of an answer, with the `:status` of the first
  /// @return null for OK
  static @Nullable CallException of(Map<String, String> trailers) {
    String status = trailers.get("grpc-status");
    if (status == null) {
      String httpStatus = trailers.getOrDefault(":status", "200");
      return httpStatus.equals("200")
          ? new CallException(GrpcCode.UNKNOWN, "the response has no grpc-status", true)
          : new CallException(codeOf(httpStatus), unexpected(httpStatus), true);
    }
    int number;
    try {
      number = Integer.parseInt(status);
    } catch (NumberFormatException e) {
      return new CallException(GrpcCode.UNKNOWN, "transport: malformed grpc-status: \"" + status + '"', true);
    }
    if (number == 0) {
      return null;
    }
    GrpcCode code = number < 0 ? null : GrpcCode.ofNumber(number);
    return new CallException(
        code == null ? GrpcCode.UNKNOWN : code, unescape(trailers.getOrDefault("grpc-message", "")), true);
  }

  /// How a stream ended that was reset with `error`, a code of RFC 9113 §7.
  static CallException ofReset(int error) {
    GrpcCode code =
        switch (error) {
          case 3, 11 -> GrpcCode.RESOURCE_EXHAUSTED;
          case Frame.REFUSED_STREAM -> GrpcCode.UNAVAILABLE;
          case Frame.CANCEL -> GrpcCode.CANCELED;
          case 12 -> GrpcCode.PERMISSION_DENIED;
          case 0, 1, 2, 4, 5, 6, 9, 10, 13 -> GrpcCode.INTERNAL;
          default -> GrpcCode.UNKNOWN;
        };
    return new CallException(
        code, "stream terminated by RST_STREAM with error code: " + nameOf(error), error != Frame.REFUSED_STREAM);
  }

  static String nameOf(int error) {
    return switch (error) {
      case 0 -> "NO_ERROR";
      case 1 -> "PROTOCOL_ERROR";
      case 2 -> "INTERNAL_ERROR";
      case 3 -> "FLOW_CONTROL_ERROR";
      case 4 -> "SETTINGS_TIMEOUT";
      case 5 -> "STREAM_CLOSED";
      case 6 -> "FRAME_SIZE_ERROR";
      case 7 -> "REFUSED_STREAM";
      case 8 -> "CANCEL";
      case 9 -> "COMPRESSION_ERROR";
      case 10 -> "CONNECT_ERROR";
      case 11 -> "ENHANCE_YOUR_CALM";
      case 12 -> "INADEQUATE_SECURITY";
      case 13 -> "HTTP_1_1_REQUIRED";
      default -> "unknown error code 0x" + Integer.toHexString(error);
    };
  }

  /// Bytes beyond ASCII come as `%` and two digits; what is none of that stays as it is.
  private static String unescape(String text) {
    if (text.indexOf('%') < 0) {
      return text;
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream(text.length());
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      int high = c == '%' && i + 2 < text.length() ? Character.digit(text.charAt(i + 1), 16) : -1;
      int low = high < 0 ? -1 : Character.digit(text.charAt(i + 2), 16);
      if (low < 0) {
        bytes.write(c);
      } else {
        bytes.write(high << 4 | low);
        i += 2;
      }
    }
    return bytes.toString(StandardCharsets.UTF_8);
  }
}

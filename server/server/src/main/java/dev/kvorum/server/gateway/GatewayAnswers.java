package dev.kvorum.server.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.GoJson;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpStream;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Writes a call's responses to an HTTP response.
///
/// A single answer is the body. In a stream, each response is a line `{"result":…}`, and a failure is a line
/// `{"error":…}`.
///
/// On the connection's loop, except [#isReady].
final class GatewayAnswers {
  /// Of headers that stand for gRPC's.
  static final String METADATA = "Grpc-Metadata-";

  private static final String JSON = "application/json";

  /// Up to there an answer leaves in one piece.
  private static final int WHOLE_BYTES_MAX = 64 * 1024;

  private final HttpExchange exchange;
  private final Descriptor type;
  private final boolean isStream;
  private final Runnable onReady;
  /// Null until the first bytes have been sent.
  private volatile @Nullable HttpStream stream;
  /// The single answer, until the call is known to have succeeded.
  private @Nullable ByteBuf whole;
  /// The response that is coming in parts, and the protobuf bytes that it lacks.
  private @Nullable JsonAnswer parts;

  private int missingBytes;

  /// @param type of the answers
  /// @param onReady runs when the client has caught up
  GatewayAnswers(HttpExchange exchange, Descriptor type, boolean isStream, Runnable onReady) {
    this.exchange = exchange;
    this.type = type;
    this.isStream = isStream;
    this.onReady = onReady;
  }

  void add(Encoded message) {
    ByteBuf json = bufferFor(message);
    if (isStream) {
      ByteBufUtil.writeAscii(json, "{\"result\":");
      JsonAnswer.write(message, type, json);
      ByteBufUtil.writeAscii(json, "}\n");
      send(json);
    } else {
      JsonAnswer.write(message, type, json);
      whole = json;
    }
  }

  void startParts(int size) {
    missingBytes = size;
  }

  /// Adds the next whole fields of the started response.
  void addPart(Encoded fields) {
    ByteBuf json = bufferFor(fields);
    if (parts == null) {
      parts = new JsonAnswer(type);
      ByteBufUtil.writeAscii(json, isStream ? "{\"result\":" : "");
    }
    parts.write(fields, json);
    missingBytes -= fields.size();
    if (isStream && missingBytes == 0) {
      parts.end(json);
      ByteBufUtil.writeAscii(json, "}\n");
      parts = null;
    }
    send(json);
  }

  private static ByteBuf bufferFor(Encoded message) {
    return Unpooled.buffer(message.size() / 3 * 4 + 256);
  }

  private void send(ByteBuf json) {
    HttpStream out = stream;
    if (out == null) {
      out = exchange.begin(success(new byte[0]));
      stream = out;
    }
    out.write(json);
    out.flush();
    if (!out.isWritable()) {
      out.whenWritable(onReady);
    }
  }

  private static HttpAnswer success(byte[] json) {
    return HttpAnswer.of(200, JSON, json).with(METADATA + "Content-Type", "application/grpc");
  }

  boolean isReady() {
    HttpStream out = stream;
    return out == null || out.isWritable();
  }

  /// Ends the response successfully.
  void succeed() {
    HttpStream out = stream;
    if (whole != null) {
      answer(whole);
      whole = null; // the transport may move its bytes to the temporary file
    } else if (out == null) {
      exchange.begin(HttpAnswer.empty(200)).end();
    } else {
      if (parts != null) {
        ByteBuf last = Unpooled.buffer(2);
        parts.end(last);
        out.write(last);
      }
      out.end();
    }
  }

  private void answer(ByteBuf json) {
    int size = json.readableBytes();
    if (size <= WHOLE_BYTES_MAX) {
      exchange.answer(success(ByteBufUtil.getBytes(json)));
    } else {
      HttpStream out = exchange.begin(success(new byte[0]).with("Content-Length", Integer.toString(size)));
      out.write(json);
      out.end();
    }
  }

  /// Closes the connection, if the response has started.
  void cut() {
    HttpStream out = stream;
    if (out != null) {
      out.cut();
    }
  }

  /// The call has failed. The error of a stream is a line, even if it is the first one.
  void fail(GrpcCode code, String text) {
    HttpStream out = stream;
    String line = "{\"error\":" + error(code, text) + "}\n";
    if (out == null) {
      exchange.answer(isStream ? HttpAnswer.of(code.httpStatus(), JSON, line) : refusal(code, text));
    } else if (parts != null) {
      out.cut(); // otherwise a partial response would look complete
    } else {
      out.write(Unpooled.copiedBuffer(line, StandardCharsets.UTF_8));
      out.end();
    }
  }

  /// The error of a unary call, or of a request that has not become a call.
  static HttpAnswer refusal(GrpcCode code, String text) {
    HttpAnswer refusal = HttpAnswer.of(code.httpStatus(), JSON, error(code, text));
    return code == GrpcCode.UNAUTHENTICATED ? refusal.with("WWW-Authenticate", text) : refusal;
  }

  private static String error(GrpcCode code, String text) {
    StringBuilder json = new StringBuilder("{\"code\":").append(code.number());
    if (!text.isEmpty()) {
      GoJson.quote(text, json.append(",\"message\":"));
    }
    return json.append('}').toString();
  }
}

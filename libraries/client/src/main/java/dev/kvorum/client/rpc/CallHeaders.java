package dev.kvorum.client.rpc;

import dev.kvorum.api.GrpcCode;
import java.io.ByteArrayOutputStream;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The request headers of a call: gRPC's and etcd's.
final class CallHeaders {
  private static final String API_VERSION = "3.7";

  /// The units of `grpc-timeout`, and how many nanoseconds each has.
  private static final String UNITS = "numSMH";
  private static final long[] UNIT_NANOS = {1, 1_000, 1_000_000, 1_000_000_000, 60_000_000_000L, 3_600_000_000_000L};
  private static final long TIMEOUT_MAX = 99_999_999;

  /// What each header counts beside its name and value (RFC 9113 §6.5.2).
  private static final int HEADER_OVERHEAD_BYTES = 32;

  private CallHeaders() {}

  /// @param token empty for none
  /// @param bytesMax the server's SETTINGS_MAX_HEADER_LIST_SIZE
  /// @throws CallException if the headers are malformed or too large. A server could end the whole connection for that.
  static byte[] of(Exchange exchange, String token, Endpoint endpoint, boolean encrypted, long bytesMax)
      throws CallException {
    Map<String, String> headers = new LinkedHashMap<>();
    headers.put(":method", "POST");
    headers.put(":scheme", encrypted ? "https" : "http");
    headers.put(":path", "/" + exchange.method);
    headers.put(":authority", endpoint.authority());
    headers.put("content-type", "application/grpc");
    headers.put("user-agent", "kvorum");
    headers.put("te", "trailers");
    @Nullable Long nanos = exchange.nanosLeft();
    if (nanos != null) {
      headers.put("grpc-timeout", timeout(nanos));
    }
    headers.put("client-api-version", API_VERSION);
    if (!token.isEmpty()) {
      headers.put("token", token);
    }
    headers.putAll(exchange.options.metadata());

    ByteArrayOutputStream block = new ByteArrayOutputStream(256);
    long bytes = 0;
    for (Map.Entry<String, String> header : headers.entrySet()) {
      requirePrintable(header.getKey(), header.getValue());
      bytes += header.getKey().length() + header.getValue().length() + HEADER_OVERHEAD_BYTES;
      HeaderBlock.write(block, header.getKey(), header.getValue());
    }
    if (bytes > bytesMax) {
      String text = "header list size to send violates the maximum size (" + bytesMax + " bytes) set by server";
      throw new CallException(GrpcCode.INTERNAL, text, false);
    }
    return block.toByteArray();
  }

  private static void requirePrintable(String name, String value) throws CallException {
    for (int i = 0; i < value.length(); i++) {
      if (value.charAt(i) < ' ' || value.charAt(i) > '~') {
        String text = "header key \"" + name + "\" contains value with non-printable ASCII characters";
        throw new CallException(GrpcCode.INTERNAL, text, false);
      }
    }
  }

  /// In the finest unit that leaves eight digits, rounded up.
  static String timeout(long nanos) {
    int unit = 0;
    while (unit < UNIT_NANOS.length - 1 && nanos / UNIT_NANOS[unit] >= TIMEOUT_MAX) {
      unit++;
    }
    long units = nanos / UNIT_NANOS[unit] + (nanos % UNIT_NANOS[unit] == 0 ? 0 : 1);
    return Math.min(units, TIMEOUT_MAX) + UNITS.substring(unit, unit + 1);
  }
}

package dev.kvorum.client.rpc;

import dev.kvorum.api.tls.TlsFailure;
import java.io.EOFException;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.util.Locale;
import java.util.Objects;
import javax.net.ssl.SSLException;

/// Failures of connections in the words of etcd's own client, which its users search for.
final class FailureText {
  private FailureText() {}

  /// Why a read, write or dial failed.
  static String of(Throwable failure) {
    if (failure instanceof EOFException) {
      return "EOF";
    }
    if (failure instanceof SocketTimeoutException) {
      return "i/o timeout";
    }
    if (failure instanceof SSLException) {
      return TlsFailure.textOf(failure);
    }
    String text = Objects.requireNonNullElse(failure.getMessage(), failure.getClass().getSimpleName());
    return switch (text) {
      case "Connection refused" -> "connect: connection refused";
      case "Connection reset", "Connection reset by peer" -> "read: connection reset by peer";
      case "Broken pipe" -> "write: broken pipe";
      case "Socket closed" -> "use of closed network connection";
      case "Network is unreachable", "No route to host", "No such file or directory", "Permission denied" ->
          "connect: " + text.toLowerCase(Locale.ROOT);
      default -> text;
    };
  }

  /// What a call says that such a failure has ended or kept waiting.
  static String connectionError(IOException failure) {
    return "connection error: desc = \"" + String.valueOf(failure.getMessage()).replace("\"", "\\\"") + '"';
  }
}

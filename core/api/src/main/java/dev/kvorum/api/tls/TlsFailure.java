package dev.kvorum.api.tls;

import java.io.IOException;
import java.nio.channels.ClosedChannelException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// Why a handshake failed, in the words of Go, which operators of etcd search for.
public final class TlsFailure {
  /// An alert from the other side, as the JDK or BoringSSL reports it.
  private static final Pattern ALERT =
      Pattern.compile("(?:Received fatal alert: |OPENSSL_internal:(?:SSLV3|TLSV1)_ALERT_)(\\w+)");

  /// What the JDK calls alerts, where more than the underscores differ.
  private static final Map<String, String> ALERTS =
      Map.of(
          // Kvorum members send this alert for every rejected certificate
          "certificate_unknown", "bad certificate",
          "unknown_ca", "unknown certificate authority",
          "certificate_expired", "expired certificate",
          "certificate_revoked", "revoked certificate",
          "protocol_version", "protocol version not supported",
          "bad_record_mac", "bad record MAC",
          "decode_error", "error decoding message",
          "decrypt_error", "error decrypting message");

  private static final String KEY_USAGE =
      "tls: the key usage of the other side's certificate lacks digitalSignature; the next handshake ignores that";

  /// Maps Go's messages to those of the JDK, of BoringSSL and of Netty.
  private static final Map<String, List<String>> WORDS =
      Map.of(
          KEY_USAGE,
          List.of("KEY_USAGE_BIT_INCORRECT"),
          "tls: client didn't provide a certificate",
          List.of("Empty client certificate chain", "PEER_DID_NOT_RETURN_A_CERTIFICATE"),
          "tls: no cipher suite supported by both client and server",
          List.of("no cipher suites in common", "NO_SHARED_CIPHER"),
          "tls: peer doesn't support any of the certificate's signature algorithms",
          List.of("No available authentication scheme", "NO_COMMON_SIGNATURE_ALGORITHMS"),
          "tls: no key exchanges supported by both client and server",
          List.of("NO_SHARED_GROUP"),
          "tls: client offered only unsupported versions",
          List.of("is not enabled or supported in server context", "UNSUPPORTED_PROTOCOL"),
          "tls: first record does not look like a TLS handshake",
          List.of("Unsupported or unrecognized SSL message", "not an SSL/TLS record", "WRONG_VERSION_NUMBER"));

  private TlsFailure() {}

  /// Whether the other side left without a word.
  public static boolean isEnd(Throwable why) {
    return why instanceof ClosedChannelException;
  }

  /// Whether BoringSSL has refused a certificate that Go and the JDK accept.
  public static boolean isAboutKeyUsage(Throwable why) {
    return textOf(why).equals(KEY_USAGE);
  }

  public static boolean isOne(Throwable why) {
    return causes(why).anyMatch(cause -> cause instanceof SSLException || cause instanceof RefusedCertificate);
  }

  public static IOException of(Throwable why) {
    return new IOException(textOf(why), why);
  }

  private static Stream<Throwable> causes(Throwable why) {
    return Stream.iterate(why, Objects::nonNull, Throwable::getCause);
  }

  /// The certificate that we did not accept, if that is why.
  public static @Nullable X509Certificate refused(Throwable why) {
    return causes(why)
        .filter(RefusedCertificate.class::isInstance)
        .findFirst()
        .map(refusal -> ((RefusedCertificate) refusal).certificate())
        .orElse(null);
  }

  public static String textOf(Throwable why) {
    return isEnd(why) ? "EOF" : causes(why).flatMap(TlsFailure::knownText).findFirst().orElseGet(() -> unknown(why));
  }

  private static Stream<String> knownText(Throwable cause) {
    String text = String.valueOf(cause.getMessage());
    if (cause instanceof RefusedCertificate) {
      return Stream.of(text);
    }
    Matcher alert = ALERT.matcher(text);
    if (alert.find()) {
      String name = alert.group(1).toLowerCase(Locale.ROOT);
      return Stream.of("remote error: tls: " + ALERTS.getOrDefault(name, name.replace('_', ' ')));
    }
    return WORDS.entrySet().stream()
        .filter(known -> known.getValue().stream().anyMatch(text::contains))
        .map(Map.Entry::getKey);
  }

  /// The messages of `why` and of its causes, without repetitions.
  private static String unknown(Throwable why) {
    String text =
        causes(why)
            .map(Throwable::getMessage)
            .filter(Objects::nonNull)
            .reduce((outer, inner) -> outer.contains(inner) ? outer : outer + ": " + inner)
            .orElseGet(why::toString);
    return why instanceof SSLException ? "tls: " + text : text;
  }
}

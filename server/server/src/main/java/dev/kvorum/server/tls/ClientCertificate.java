package dev.kvorum.server.tls;

import dev.kvorum.api.tls.SubjectNames;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The certificate that the client of a connection has proven to own. It has no names without
/// `--client-cert-auth`.
///
/// @param name the common name; null if it has none
/// @param uris the alternative names that are URIs, such as a SPIFFE ID
public record ClientCertificate(@Nullable String name, List<String> uris) {
  private static final AttributeKey<ClientCertificate> KEY = AttributeKey.valueOf("dev.kvorum.clientCertificate");
  private static final ClientCertificate NAMELESS = new ClientCertificate(null, List.of());

  /// @param signsIn whether its names identify a user
  static void note(Channel connection, X509Certificate certificate, boolean signsIn) {
    ClientCertificate names =
        signsIn
            ? new ClientCertificate(SubjectNames.commonName(certificate), SubjectNames.uris(certificate))
            : NAMELESS;
    connection.attr(KEY).set(names);
  }

  /// Without names if the client has shown no certificate.
  public static ClientCertificate of(Channel connection) {
    return Objects.requireNonNullElse(connection.attr(KEY).get(), NAMELESS);
  }

  public static boolean isShown(Channel connection) {
    return connection.attr(KEY).get() != null;
  }
}

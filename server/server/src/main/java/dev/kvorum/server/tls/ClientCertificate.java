package dev.kvorum.server.tls;

import dev.kvorum.api.tls.SubjectNames;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/// What is known, through the life of a connection, of the certificate that its client has proven to own.
public final class ClientCertificate {
  private static final AttributeKey<String> NAME = AttributeKey.valueOf("dev.kvorum.certificateName");

  private ClientCertificate() {}

  static void note(Channel connection, X509Certificate certificate) {
    connection.attr(NAME).set(SubjectNames.commonName(certificate));
  }

  /// The common name; null without a certificate, or without `--client-cert-auth`.
  public static @Nullable String nameOf(Channel connection) {
    return connection.attr(NAME).get();
  }
}

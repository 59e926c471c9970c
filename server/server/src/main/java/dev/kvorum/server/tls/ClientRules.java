package dev.kvorum.server.tls;

import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.server.config.ServerConfig.Tls;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Objects;

/// Restricts which of the clients with a trusted certificate are accepted.
///
/// @param names the allowed common names; empty for any
/// @param hosts the certificate must be valid for one of them; empty for any
record ClientRules(List<String> names, List<String> hosts) {
  static ClientRules of(Tls tls) {
    return new ClientRules(tls.allowedNames(), tls.allowedHostnames());
  }

  void check(X509Certificate certificate) throws CertificateException {
    boolean known =
        names.isEmpty() || names.contains(Objects.requireNonNullElse(SubjectNames.commonName(certificate), ""));
    if (!known || (!hosts.isEmpty() && hosts.stream().noneMatch(SubjectNames.of(certificate)::cover))) {
      throw new CertificateException("client certificate authentication failed");
    }
  }
}

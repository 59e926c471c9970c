package dev.kvorum.server.tls;

import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.server.config.ServerConfig.Tls;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/// Restricts which of the clients with a trusted certificate are accepted.
///
/// @param names the allowed common names; empty for any
/// @param hosts the certificate must be valid for one of them; empty for any
record ClientRules(List<String> names, List<String> hosts) {
  static ClientRules of(Tls tls) {
    return new ClientRules(tls.allowedNames(), tls.allowedHostnames());
  }

  void check(X509Certificate certificate) throws CertificateException {
    String name = SubjectNames.commonName(certificate);
    SubjectNames speaksFor = SubjectNames.of(certificate);
    boolean known = names.isEmpty() || names.contains(name == null ? "" : name);
    if (!known || !hosts.isEmpty() && hosts.stream().noneMatch(speaksFor::cover)) {
      throw new CertificateException("client certificate authentication failed");
    }
  }
}

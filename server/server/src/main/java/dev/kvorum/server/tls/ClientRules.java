package dev.kvorum.server.tls;

import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.server.config.ServerConfig.Tls;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;

/// Whom among those that an authority vouches for we let in.
///
/// @param names of which the common name must be one; empty for any
/// @param hosts of which the certificate must speak for one; empty for any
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

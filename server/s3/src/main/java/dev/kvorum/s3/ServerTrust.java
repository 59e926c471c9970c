package dev.kvorum.s3;

import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.PemFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/// Checks the certificate chain of an endpoint. The HTTP client checks the host name.
///
/// @param bundle read for each handshake; null for the roots of the machine
record ServerTrust(@Nullable Path bundle) implements X509TrustManager {
  @Override
  public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
    try {
      Authorities roots = bundle == null ? Authorities.ofSystem() : Authorities.of(PemFiles.read(bundle));
      roots.checkServer(List.of(chain), null);
    } catch (IOException e) {
      throw new CertificateException("cannot read the CA bundle: " + e.getMessage(), e);
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
    throw new CertificateException("the store accepts no connections");
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return new X509Certificate[0];
  }
}

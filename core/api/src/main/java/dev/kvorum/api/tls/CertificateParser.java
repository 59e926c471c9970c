package dev.kvorum.api.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.security.Provider;
import java.security.Security;
import java.security.cert.CRL;
import java.security.cert.CRLException;
import java.security.cert.CertPath;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateFactorySpi;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Parses certificates as the JDK does, and also those with an empty name ([NamelessCertificate]).
public final class CertificateParser extends CertificateFactorySpi {
  private static final String TYPE = "X.509";

  private final CertificateFactory standard;

  CertificateParser(CertificateFactory standard) {
    this.standard = standard;
  }

  static X509Certificate parse(byte[] der) throws CertificateException {
    return parse(der, CertificateFactory.getInstance(TYPE));
  }

  private static X509Certificate parse(byte[] der, CertificateFactory standard) throws CertificateException {
    try {
      return parseWithJdk(new ByteArrayInputStream(der), standard);
    } catch (CertificateException refusal) {
      try {
        return NamelessCertificate.of(der, standard);
      } catch (IOException | CertificateException | IllegalArgumentException e) {
        throw refusal;
      }
    }
  }

  static X509Certificate parseWithJdk(InputStream in, CertificateFactory standard) throws CertificateException {
    return (X509Certificate) checked(() -> standard.generateCertificate(in));
  }

  @FunctionalInterface
  private interface Parsing<T> {
    T run() throws CertificateException;
  }

  private static <T> T checked(Parsing<T> parsing) throws CertificateException {
    try {
      return parsing.run();
    } catch (IndexOutOfBoundsException e) { // the JDK does not check the length of an EdDSA key
      throw new CertificateException("malformed public key", e);
    }
  }

  /// Makes the JDK's TLS parse the other side's certificates with this class. The setting is process-wide, so only
  /// Kvorum's own programs may call this method, and not the client library.
  public static synchronized void install() {
    try {
      CertificateFactory standard = CertificateFactory.getInstance(TYPE);
      if (!(standard.getProvider() instanceof Registration)) {
        Security.insertProviderAt(new Registration(standard), 1);
      }
    } catch (CertificateException e) {
      throw new IllegalStateException("every JDK has " + TYPE, e);
    }
  }

  private static final class Registration extends Provider {
    private static final long serialVersionUID = 1L;

    Registration(CertificateFactory standard) {
      super("Kvorum", "1", "X.509 certificates with empty names");
      putService(
          new Service(this, "CertificateFactory", TYPE, CertificateParser.class.getName(), null, null) {
            @Override
            public Object newInstance(@Nullable Object parameter) {
              return new CertificateParser(standard);
            }
          });
    }
  }

  /// TLS passes each certificate as an array of its own. Other callers may pass several in one stream.
  @Override
  public Certificate engineGenerateCertificate(InputStream in) throws CertificateException {
    if (!(in instanceof ByteArrayInputStream array)) {
      return parseWithJdk(in, standard);
    }
    array.mark(0);
    try {
      return parseWithJdk(array, standard);
    } catch (CertificateException refusal) {
      array.reset();
      return parse(array.readAllBytes(), standard);
    }
  }

  @Override
  public Collection<? extends Certificate> engineGenerateCertificates(InputStream in) throws CertificateException {
    return checked(() -> standard.generateCertificates(in));
  }

  @Override
  public CRL engineGenerateCRL(InputStream in) throws CRLException {
    return standard.generateCRL(in);
  }

  @Override
  public Collection<? extends CRL> engineGenerateCRLs(InputStream in) throws CRLException {
    return standard.generateCRLs(in);
  }

  @Override
  public CertPath engineGenerateCertPath(InputStream in) throws CertificateException {
    return checked(() -> standard.generateCertPath(in));
  }

  @Override
  public CertPath engineGenerateCertPath(InputStream in, String encoding) throws CertificateException {
    return checked(() -> standard.generateCertPath(in, encoding));
  }

  @Override
  public CertPath engineGenerateCertPath(List<? extends Certificate> certificates) throws CertificateException {
    return standard.generateCertPath(certificates);
  }

  @Override
  public Iterator<String> engineGetCertPathEncodings() {
    return standard.getCertPathEncodings();
  }
}

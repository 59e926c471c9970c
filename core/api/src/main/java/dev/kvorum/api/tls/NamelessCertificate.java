package dev.kvorum.api.tls;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.AlgorithmParameters;
import java.security.GeneralSecurityException;
import java.security.Principal;
import java.security.PublicKey;
import java.security.Signature;
import java.security.SignatureException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateExpiredException;
import java.security.cert.CertificateFactory;
import java.security.cert.CertificateNotYetValidException;
import java.security.cert.X509Certificate;
import java.security.spec.PSSParameterSpec;
import java.util.Date;
import java.util.List;
import java.util.Set;
import javax.security.auth.x500.X500Principal;

/// A certificate whose issuer or subject is empty, which Go accepts and the JDK refuses. cert-manager's `SelfSigned`
/// issuer makes such certificates.
///
/// The JDK parses a copy that has placeholders for the empty names. The names, the encoding and the signature come from
/// the original.
final class NamelessCertificate extends X509Certificate {
  private static final long serialVersionUID = 1L;

  private final byte[] encoded;
  private final byte[] signed;
  private final X500Principal issuer;
  private final X500Principal subject;
  private final X509Certificate named;

  private NamelessCertificate(byte[] encoded, X509Certificate named) throws IOException {
    CertificateFields fields = CertificateFields.of(encoded);
    this.encoded = encoded.clone();
    this.signed = Der.parse(encoded).part(0).encoded();
    this.issuer = new X500Principal(fields.issuer().array());
    this.subject = new X500Principal(fields.subject().array());
    this.named = named;
  }

  /// @throws CertificateException if the JDK refuses the certificate for another reason than an empty name
  static NamelessCertificate of(byte[] encoded, CertificateFactory standard) throws IOException, CertificateException {
    List<Der> fields = CertificateFields.signedFields(encoded);
    int issuer = CertificateFields.issuerIndex(fields);
    int empty = 0;
    for (int name : new int[] {issuer, issuer + 2}) {
      if (fields.get(name).content().length == 0) {
        fields.set(name, Der.parse(new X500Principal("O=none").getEncoded()));
        empty++;
      }
    }
    Der original = Der.parse(encoded);
    if (empty == 0 || original.parts().size() != 3) {
      throw new CertificateException("malformed certificate");
    }
    Der signed = Der.of(Der.SEQUENCE, fields.toArray(Der[]::new));
    byte[] copy = Der.of(Der.SEQUENCE, signed, original.part(1), original.part(2)).encoded();
    X509Certificate named = CertificateParser.parseWithJdk(new ByteArrayInputStream(copy), standard);
    return new NamelessCertificate(encoded, named);
  }

  @Override
  public void verify(PublicKey key) throws SignatureException {
    try {
      Signature signature = Signature.getInstance(getSigAlgName());
      if (getSigAlgName().equals("RSASSA-PSS")) {
        AlgorithmParameters parameters = AlgorithmParameters.getInstance("RSASSA-PSS");
        parameters.init(getSigAlgParams());
        signature.setParameter(parameters.getParameterSpec(PSSParameterSpec.class));
      }
      signature.initVerify(key);
      signature.update(signed);
      if (signature.verify(getSignature())) {
        return;
      }
    } catch (GeneralSecurityException | IOException e) {
      throw new SignatureException(e);
    }
    throw new SignatureException("the signature does not match");
  }

  @Override
  public void verify(PublicKey key, String provider) throws SignatureException {
    verify(key);
  }

  @Override
  public byte[] getEncoded() {
    return encoded.clone();
  }

  @Override
  public byte[] getTBSCertificate() {
    return signed.clone();
  }

  @Override
  public X500Principal getIssuerX500Principal() {
    return issuer;
  }

  @Override
  public X500Principal getSubjectX500Principal() {
    return subject;
  }

  @Override
  @SuppressWarnings("deprecation") // the method is abstract
  public Principal getIssuerDN() {
    return issuer;
  }

  @Override
  @SuppressWarnings("deprecation") // the method is abstract
  public Principal getSubjectDN() {
    return subject;
  }

  @Override
  public boolean hasUnsupportedCriticalExtension() {
    return named.hasUnsupportedCriticalExtension();
  }

  @Override
  public Set<String> getCriticalExtensionOIDs() {
    return named.getCriticalExtensionOIDs();
  }

  @Override
  public Set<String> getNonCriticalExtensionOIDs() {
    return named.getNonCriticalExtensionOIDs();
  }

  @Override
  public byte[] getExtensionValue(String oid) {
    return named.getExtensionValue(oid);
  }

  @Override
  public void checkValidity() throws CertificateExpiredException, CertificateNotYetValidException {
    named.checkValidity();
  }

  @Override
  public void checkValidity(Date date) throws CertificateExpiredException, CertificateNotYetValidException {
    named.checkValidity(date);
  }

  @Override
  public int getVersion() {
    return named.getVersion();
  }

  @Override
  public BigInteger getSerialNumber() {
    return named.getSerialNumber();
  }

  @Override
  public Date getNotBefore() {
    return named.getNotBefore();
  }

  @Override
  public Date getNotAfter() {
    return named.getNotAfter();
  }

  @Override
  public byte[] getSignature() {
    return named.getSignature();
  }

  @Override
  public String getSigAlgName() {
    return named.getSigAlgName();
  }

  @Override
  public String getSigAlgOID() {
    return named.getSigAlgOID();
  }

  @Override
  public byte[] getSigAlgParams() {
    return named.getSigAlgParams();
  }

  @Override
  public boolean[] getIssuerUniqueID() {
    return named.getIssuerUniqueID();
  }

  @Override
  public boolean[] getSubjectUniqueID() {
    return named.getSubjectUniqueID();
  }

  @Override
  public boolean[] getKeyUsage() {
    return named.getKeyUsage();
  }

  @Override
  public int getBasicConstraints() {
    return named.getBasicConstraints();
  }

  @Override
  public PublicKey getPublicKey() {
    return named.getPublicKey();
  }

  @Override
  public String toString() {
    return named.toString();
  }
}

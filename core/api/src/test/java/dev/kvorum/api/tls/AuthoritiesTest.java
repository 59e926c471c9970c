package dev.kvorum.api.tls;

import static dev.kvorum.api.tls.CertificateIssuer.extension;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PublicKey;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.RSAPublicKeySpec;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The refusals that a Go client cannot show, or that Go does not have. `interop/go/secure` compares all others.
class AuthoritiesTest {
  private static final Der ROOT = CertificateIssuer.nameOf("2.5.4.3", "root");
  private static final Der LEAF = CertificateIssuer.nameOf("2.5.4.3", "leaf");
  private static final Der IS_CA = extension("2.5.29.19", true, Der.sequence(Der.TRUE));

  private final KeyPair keys = KeyPairGenerator.getInstance("EC").generateKeyPair();

  AuthoritiesTest() throws GeneralSecurityException {}

  private byte[] issue(Der subject, PublicKey key, Der... extensions) throws Exception {
    Instant from = Instant.now().minusSeconds(60);
    return new CertificateIssuer(ROOT, keys.getPrivate(), false)
        .issue(BigInteger.ONE, subject, key, from, from.plusSeconds(3600), List.of(extensions));
  }

  private void check(byte[] leaf, Der... ofRoot) throws Exception {
    Authorities trusted = Authorities.of(Pem.encode(Pem.CERTIFICATE, issue(ROOT, keys.getPublic(), ofRoot)));
    trusted.checkClient(List.of(CertificateParser.parse(leaf)));
  }

  private static Der repeated(int tag, int count, Der part) {
    return Der.of(tag, Collections.nCopies(count, part).toArray(Der[]::new));
  }

  @Test
  void theRefusalNamesARootThatGoWouldNotParse() {
    Der malformed = extension("2.5.29.14", false, Der.TRUE);
    assertThatThrownBy(() -> check(issue(LEAF, keys.getPublic(), IS_CA), IS_CA, malformed))
        .hasMessageContaining("unknown authority (possibly because of \"x509: invalid subject key identifier\"");
  }

  @Test
  void aKeyThatSignsNoHandshakeInGoIsRefused() throws Exception {
    byte[] leaf = issue(LEAF, KeyPairGenerator.getInstance("Ed448").generateKeyPair().getPublic(), IS_CA);
    assertThatThrownBy(() -> check(leaf, IS_CA)).hasMessageEndingWith("unsupported type of public key");
  }

  @Test
  void anRsaExponentThatMakesVerificationSlowIsRefused() throws Exception {
    RSAPublicKeySpec numbers = new RSAPublicKeySpec(BigInteger.ONE.setBit(3071), BigInteger.ONE.setBit(3000));
    byte[] leaf = issue(LEAF, KeyFactory.getInstance("RSA").generatePublic(numbers), IS_CA);
    assertThatThrownBy(() -> check(leaf, IS_CA)).hasMessageEndingWith("invalid RSA public exponent");
  }

  @Test
  void aSignatureWithANegativeNumberIsRefused() throws Exception {
    Der certificate;
    Der numbers;
    do {
      certificate = Der.parse(issue(LEAF, keys.getPublic(), IS_CA));
      byte[] bits = certificate.part(2).content();
      numbers = Der.parse(Arrays.copyOfRange(bits, 1, bits.length));
    } while (numbers.part(0).content()[0] != 0);
    byte[] first = numbers.part(0).content();
    Der negative = Der.sequence(new Der(Der.INTEGER, Arrays.copyOfRange(first, 1, first.length)), numbers.part(1));
    byte[] leaf = Der.sequence(certificate.part(0), certificate.part(1), Der.bits(0, negative.encoded())).encoded();
    assertThatThrownBy(() -> check(leaf, IS_CA)).hasMessageContaining("signature verification failure");
  }

  @Test
  void theWorkForNameConstraintsIsBounded() throws Exception {
    Der name = Der.text(CertificateFields.DNS, "a.test");
    byte[] leaf = issue(LEAF, keys.getPublic(), extension("2.5.29.17", false, repeated(Der.SEQUENCE, 501, name)));
    Der constraints = extension("2.5.29.30", true, Der.sequence(repeated(0xa0, 500, Der.sequence(name))));
    assertThatThrownBy(() -> check(leaf, IS_CA, constraints))
        .hasMessageEndingWith("too many names and name constraints");
  }

  @Test
  void aCommonNameIsDecodedByItsType() throws Exception {
    for (Der text : List.of(new Der(0x14, new byte[] {-10}), new Der(Der.BMP_STRING, new byte[] {0, -10, 0, 0}))) {
      Der subject = Der.sequence(Der.of(Der.SET, Der.sequence(Der.oid("2.5.4.3"), text)));
      X509Certificate certificate = CertificateParser.parse(issue(subject, keys.getPublic(), IS_CA));
      assertThat(SubjectNames.commonName(certificate)).isEqualTo("ö");
    }
  }

  @Test
  void anEmptyEdDsaKeyIsACheckedFailureInEveryForm() throws Exception {
    Der valid = Der.parse(issue(LEAF, keys.getPublic(), IS_CA));
    Der[] fields = CertificateFields.signedFields(valid.encoded()).toArray(Der[]::new);
    fields[6] = Der.sequence(Der.sequence(Der.oid("1.3.101.112")), Der.bits(0, new byte[0]));
    Der broken = Der.sequence(Der.sequence(fields), valid.part(1), valid.part(2));
    byte[] path = Der.sequence(broken).encoded();
    CertificateParser parser = new CertificateParser(CertificateFactory.getInstance("X.509"));

    assertThatThrownBy(() -> parser.engineGenerateCertificates(new ByteArrayInputStream(broken.encoded())))
        .isInstanceOf(CertificateException.class);
    assertThatThrownBy(() -> parser.engineGenerateCertPath(new ByteArrayInputStream(path)))
        .isInstanceOf(CertificateException.class);
    assertThatThrownBy(() -> parser.engineGenerateCertPath(new ByteArrayInputStream(path), "PkiPath"))
        .isInstanceOf(CertificateException.class);
  }
}

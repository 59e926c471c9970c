package dev.kvorum.server.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.tls.Der;
import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.KeyReader;
import dev.kvorum.api.tls.Pem;
import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.server.tls.TestAuthority.Issued;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IdentityTest {
  private final TestAuthority authority = new TestAuthority("authority");
  private final Issued issued = authority.issue("server", "localhost");
  private final String certificate = text(Pem.encode(Pem.CERTIFICATE, issued.certificate()));
  private final String key = text(Pem.encode("PRIVATE KEY", issued.keys().getPrivate().getEncoded()));

  private static String text(byte[] pem) {
    return new String(pem, StandardCharsets.US_ASCII);
  }

  private static Identity read(String certificates, String keys) throws IOException {
    return Identity.of(
        certificates.getBytes(StandardCharsets.ISO_8859_1), keys.getBytes(StandardCharsets.ISO_8859_1));
  }

  /// What PKCS#8 wraps: the older notations of the same key.
  private static byte[] unwrapped(KeyPair pair) throws IOException {
    return Der.parse(pair.getPrivate().getEncoded()).parts().get(2).content();
  }

  private static byte[] newRsaKey() throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance("RSA");
    generator.initialize(1_024);
    return unwrapped(generator.generateKeyPair());
  }

  @Test
  void keysAreReadInEveryNotation() throws Exception {
    for (String algorithm : new String[] {"RSA", "EC", "Ed25519"}) {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
      if (algorithm.equals("RSA")) {
        generator.initialize(Tier.count(1_024, 3_072));
      }
      KeyPair pair = generator.generateKeyPair();
      assertThat(KeyReader.read(Pem.blocksOf(Pem.encode("PRIVATE KEY", pair.getPrivate().getEncoded()))))
          .isEqualTo(pair.getPrivate());
      if (algorithm.equals("RSA")) {
        assertThat(KeyReader.read(Pem.blocksOf(Pem.encode("RSA PRIVATE KEY", unwrapped(pair)))))
            .isEqualTo(pair.getPrivate());
      }
    }
  }

  @Test
  void aKeyInSec1BringsItsCurve() throws Exception {
    Der bare = Der.parse(unwrapped(issued.keys()));
    Der curve = Der.of(KeyReader.CURVE, Der.oid("1.2.840.10045.3.1.7"));
    Der sec1 = Der.of(Der.SEQUENCE, bare.parts().get(0), bare.parts().get(1), curve);
    String file =
        text(Pem.encode("EC PARAMETERS", Der.oid("1.2.840.10045.3.1.7").encoded()))
            + text(Pem.encode("EC PRIVATE KEY", sec1.encoded()));
    assertThat(read(certificate, file).key()).isEqualTo(issued.keys().getPrivate());
  }

  @Test
  void peoplesFilesHoldMoreThanTheyNeedTo() throws Exception {
    String chain =
        "\u00ef\u00bb\u00bfSubject: CN = server\r\n" + (key + "Bag Attributes\n" + certificate).replace("\n", "\r\n")
            + text(Pem.encode(Pem.CERTIFICATE, authority.issue("intermediate").certificate()));
    Identity read = read(chain, chain);
    assertThat(read.chain()).hasSize(2);
    assertThat(SubjectNames.commonName(read.certificate())).isEqualTo("server");
  }

  @Test
  void whatDoesNotBelongTogetherIsRefused() {
    Issued other = authority.issue("other");
    String strange = text(Pem.encode("PRIVATE KEY", other.keys().getPrivate().getEncoded()));
    assertThatThrownBy(() -> read(certificate, strange)).hasMessage("tls: private key does not match public key");
    assertThatThrownBy(() -> read(key, certificate)).hasMessageEndingWith("PEM inputs may have been switched");
    assertThatThrownBy(() -> read(certificate, certificate))
        .hasMessage("tls: found a certificate rather than a key in the PEM for the private key");
    assertThatThrownBy(() -> read("", key)).hasMessage("tls: failed to find any PEM data in certificate input");
    assertThatThrownBy(() -> read(certificate, "")).hasMessage("tls: failed to find any PEM data in key input");
  }

  @Test
  void aDamagedPrivateNumberBesideTheRightPublicKeyIsRefused() throws Exception {
    Der bare = Der.parse(unwrapped(issued.keys()));
    Der curve = Der.of(KeyReader.CURVE, Der.oid("1.2.840.10045.3.1.7"));
    Der point = Der.of(0xa1, Der.parse(issued.keys().getPublic().getEncoded()).part(1));
    Der number = bare.part(1);
    number.content()[20] ^= 1;
    String damaged = text(Pem.encode("EC PRIVATE KEY", Der.sequence(bare.part(0), number, curve, point).encoded()));
    assertThatThrownBy(() -> read(certificate, damaged)).hasMessage("tls: private key does not match public key");
  }

  @Test
  void anRsaKeyIsRefusedIfAnyOfItsNumbersIsDamaged() throws Exception {
    byte[] intact = newRsaKey();
    for (int field = 1; field <= 8; field++) {
      Der[] numbers = Der.parse(intact).parts().toArray(Der[]::new);
      numbers[field] = Der.integer(numbers[field].number().flipBit(8));
      byte[] file = Pem.encode("RSA PRIVATE KEY", Der.sequence(numbers).encoded());
      assertThatThrownBy(() -> KeyReader.read(Pem.blocksOf(file))).hasMessageEndingWith("do not fit each other");
    }
  }

  @Test
  void anRsaKeyWithAThirdPrimeIsRefusedForThatReason() throws Exception {
    List<Der> fields = new ArrayList<>(Der.parse(newRsaKey()).parts());
    fields.set(0, Der.integer(BigInteger.ONE));
    fields.add(Der.sequence(Der.sequence(fields.get(4), fields.get(6), fields.get(8))));
    byte[] file = Pem.encode("RSA PRIVATE KEY", Der.sequence(fields.toArray(Der[]::new)).encoded());
    assertThatThrownBy(() -> KeyReader.read(Pem.blocksOf(file)))
        .hasMessageEndingWith("more than two primes is not supported");
  }

  @Test
  void aDamagedBlockBesideAnIntactOneIsSkipped() throws Exception {
    String cut = certificate.substring(0, 200) + "\n";
    String garbled = certificate.replaceFirst("MII", "???");
    for (String damaged : new String[] {cut, garbled}) {
      assertThat(read(certificate + damaged, key + damaged).chain()).hasSize(1);
      assertThat(read(damaged + certificate, damaged + key).chain()).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource({"0.5, has no end", "0.97, has no end"})
  void aFileThatIsHalfWrittenIsToldFromAWholeOne(double written, String complaint) {
    String half = certificate.substring(0, (int) (certificate.length() * written));
    assertThatThrownBy(() -> read(half, key)).hasMessageContaining(complaint);
  }

  @Test
  void aPasswordIsAskedOfNobody() {
    String old = key.replace("PRIVATE KEY-----\n", "PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: A,00\n\n");
    for (String locked : new String[] {old, key.replace("PRIVATE", "ENCRYPTED PRIVATE")}) {
      assertThatThrownBy(() -> read(certificate, locked)).hasMessageContaining("protected by a password");
    }
  }
}

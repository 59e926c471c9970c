package dev.kvorum.server.tls;

import static dev.kvorum.api.tls.CertificateIssuer.extension;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.CertificateIssuer;
import dev.kvorum.api.tls.Der;
import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.KeyReader;
import dev.kvorum.api.tls.Pem;
import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.fuzz.Group;
import dev.kvorum.fuzz.Target;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.security.spec.RSAPrivateCrtKeySpec;
import java.security.spec.RSAPublicKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;

/// The files of certificates, keys and revocation lists, and the chains that the other side of a handshake shows.
public final class CertificateTarget {
  private static final String COMMON_NAME = "2.5.4.3";
  private static final String CLIENT_USAGE = "1.3.6.1.5.5.7.3.2";
  private static final String KEY = "PRIVATE KEY";
  private static final Instant FROM = Instant.parse("2020-01-01T00:00:00Z");
  private static final Instant UNTIL = Instant.parse("2120-01-01T00:00:00Z");

  /// Signs all certificates. It is always the same, so that saved chains stay valid.
  private final KeyPair rsa = fixedKeys();

  private CertificateTarget() throws GeneralSecurityException {}

  public static Target create() throws GeneralSecurityException {
    CertificateTarget all = new CertificateTarget();
    return new Group(List.of(all.new Chains(), all.new Identities(), all.new Files()));
  }

  private static KeyPair fixedKeys() throws GeneralSecurityException {
    BigInteger p = BigInteger.valueOf(3).shiftLeft(510).nextProbablePrime();
    BigInteger q = p.nextProbablePrime();
    BigInteger belowP = p.subtract(BigInteger.ONE);
    BigInteger belowQ = q.subtract(BigInteger.ONE);
    BigInteger e = BigInteger.valueOf(65_537);
    BigInteger d = e.modInverse(belowP.multiply(belowQ));
    KeyFactory factory = KeyFactory.getInstance("RSA");
    return new KeyPair(
        factory.generatePublic(new RSAPublicKeySpec(p.multiply(q), e)),
        factory.generatePrivate(
            new RSAPrivateCrtKeySpec(p.multiply(q), e, d, p, q, d.mod(belowP), d.mod(belowQ), q.modInverse(p))));
  }

  private CertificateIssuer issuer(Der name) {
    return new CertificateIssuer(name, rsa.getPrivate(), false);
  }

  private byte[] issue(Der issuer, Der subject, PublicKey key, List<Der> extensions) throws Exception {
    return issuer(issuer).issue(BigInteger.ONE, subject, key, FROM, UNTIL, extensions);
  }

  private static Der name(String commonName) {
    return CertificateIssuer.nameOf(COMMON_NAME, commonName);
  }

  private static List<Der> ofLeaf() {
    Der names =
        Der.sequence(
            Der.text(0x81, "x@a.test"), Der.text(0x82, "*.a.test"), Der.text(0x86, "spiffe://u@a.test:1/x"),
            new Der(0x87, new byte[] {10, 1, 2, 3}));
    Der link = Der.text(0x86, "http://a.test");
    return List.of(
        extension("2.5.29.17", true, names),
        extension("2.5.29.37", false, Der.sequence(Der.oid(CLIENT_USAGE), Der.oid("1.3.6.1.5.5.7.3.1"))),
        extension("2.5.29.32", false, Der.sequence(Der.sequence(Der.oid("1.2.4")))),
        extension("2.5.29.14", false, Der.text(Der.OCTET_STRING, "id")),
        extension("2.5.29.31", false, Der.sequence(Der.sequence(Der.of(0xa0, Der.of(0xa0, link))))),
        extension("1.3.6.1.5.5.7.1.1", false, Der.sequence(Der.sequence(Der.oid("1.3.6.1.5.5.7.48.1"), link))));
  }

  private static List<Der> ofAuthority() {
    Der permitted =
        Der.of(
            0xa0, Der.sequence(Der.text(0x81, "x@a.test")), Der.sequence(Der.text(0x82, ".a.test")),
            Der.sequence(Der.text(0x86, "a.test")), Der.sequence(new Der(0x87, new byte[] {10, 0, 0, 0, -1, 0, 0, 0})));
    Der excluded = Der.of(0xa1, Der.sequence(Der.text(0x82, "c.b.a.test")));
    return List.of(
        extension("2.5.29.19", true, Der.sequence(Der.TRUE, Der.integer(BigInteger.ONE))),
        extension("2.5.29.15", true, Der.bits(1, (byte) 6)),
        extension("2.5.29.30", true, Der.sequence(permitted, excluded)),
        extension("2.5.29.32", false, Der.sequence(Der.sequence(Der.oid("1.2.3")))),
        extension("2.5.29.33", true, Der.sequence(Der.sequence(Der.oid("1.2.3"), Der.oid("1.2.4")))),
        extension("2.5.29.36", true, Der.sequence(new Der(0x80, new byte[1]), new Der(0x81, new byte[] {1}))),
        extension("2.5.29.54", true, Der.integer(BigInteger.ONE)));
  }

  /// The values of an input, which must have only this encoding.
  private static List<Der> values(byte[] input) throws IOException {
    List<Der> values = new Der(Der.SEQUENCE, input).parts();
    assertThat(Der.sequence(values.toArray(Der[]::new)).content()).isEqualTo(input);
    if (values.size() < 2 || values.size() > 8) {
      throw new IOException("too few or too many values");
    }
    return values;
  }

  /// The contents of certificates, from the leaf to the root. Each is signed after the mutation.
  private final class Chains implements Target {
    @Override
    public int inputBytesMax() {
      return 4096;
    }

    @Override
    public List<byte[]> seeds() throws Exception {
      List<byte[]> seeds = new ArrayList<>();
      for (Der root : List.of(name("root"), Der.sequence())) {
        PublicKey leafKey = seeds.isEmpty() ? rsa.getPublic() : newKeys("EC").getPublic();
        Der contents =
            Der.sequence(
                Der.parse(issue(name("between"), name("leaf"), leafKey, ofLeaf())).part(0),
                Der.parse(issue(root, name("between"), rsa.getPublic(), ofAuthority())).part(0),
                Der.parse(issue(root, root, rsa.getPublic(), ofAuthority())).part(0));
        assertThat(isAccepted(contents.content())).as("a seed is a valid chain").isTrue();
        seeds.add(contents.content());
      }
      return seeds;
    }

    @Override
    public void run(byte[] input) throws Exception {
      isAccepted(input);
    }

    private boolean isAccepted(byte[] input) throws Exception {
      List<Pem> blocks = new ArrayList<>();
      for (Der content : values(input)) {
        blocks.add(new Pem(Pem.CERTIFICATE, false, issuer(Der.sequence()).sign(content)));
      }
      Authorities root = Authorities.of(Pem.encode(Pem.CERTIFICATE, blocks.removeLast().content()));
      List<X509Certificate> chain = Pem.certificates(blocks);
      SubjectNames names = SubjectNames.of(chain.getFirst()); // the log has these, also after a refusal
      SubjectNames.commonName(chain.getFirst());
      try {
        root.checkClient(chain);
      } catch (CertificateException refused) {
        assertThat(refused).hasMessageStartingWith("tls: failed to ");
        return false;
      }
      requireSameInTheJdk(chain.getFirst(), names);
      try {
        root.checkServer(chain, "b.a.test");
        assertThat(names.hosts()).anyMatch(host -> host.matches("(?i)[b*]\\.a\\.test"));
      } catch (CertificateException refused) {
        assertThat(refused).hasMessageStartingWith("tls: failed to verify ");
      }
      return true;
    }

    private static void requireSameInTheJdk(X509Certificate accepted, SubjectNames names) throws CertificateException {
      accepted.checkValidity();
      List<String> usages = accepted.getExtendedKeyUsage();
      assertThat(usages == null || usages.isEmpty() || usages.contains(CLIENT_USAGE) || usages.contains("2.5.29.37.0"))
          .isTrue();
      boolean isParsed = accepted.getCriticalExtensionOIDs() != null
          && accepted.getCriticalExtensionOIDs().contains("2.5.29.17");
      Collection<List<?>> known = isParsed ? accepted.getSubjectAlternativeNames() : null;
      if (known != null && names.hosts().stream().allMatch(host -> host.matches("\\p{ASCII}*"))) {
        assertThat(known.stream().filter(name -> name.get(0).equals(2)).map(name -> (String) name.get(1)).toList())
            .isEqualTo(names.hosts());
      }
    }
  }

  private static KeyPair newKeys(String algorithm) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    if (algorithm.equals("EC")) {
      generator.initialize(256);
    }
    return generator.generateKeyPair();
  }

  /// A certificate and its key, in DER.
  private final class Identities implements Target {
    @Override
    public int inputBytesMax() {
      return 1 << 16;
    }

    @Override
    public List<byte[]> seeds() throws Exception {
      List<byte[]> seeds = new ArrayList<>();
      for (KeyPair keys : List.of(rsa, newKeys("EC"), newKeys("Ed25519"))) {
        Der certificate = Der.parse(issue(name("a"), name("a"), keys.getPublic(), ofLeaf().subList(0, 1)));
        Der pkcs8 = Der.parse(keys.getPrivate().getEncoded());
        Der bare = Der.parse(pkcs8.part(2).content());
        seeds.add(Der.sequence(certificate, pkcs8).content());
        if (keys.equals(rsa)) {
          seeds.add(Der.sequence(certificate, bare).content());
        } else if (keys.getPrivate().getAlgorithm().equals("EC")) {
          Der curve = Der.of(KeyReader.CURVE, pkcs8.part(1).part(1));
          Der point = Der.of(0xa1, Der.parse(keys.getPublic().getEncoded()).part(1));
          seeds.add(Der.sequence(certificate, Der.sequence(bare.part(0), bare.part(1), curve, point)).content());
        }
      }
      return seeds;
    }

    @Override
    public void run(byte[] input) throws Exception {
      List<Der> values = values(input);
      Identity read =
          Identity.of(Pem.encode(Pem.CERTIFICATE, values.get(0).encoded()), Pem.encode(KEY, values.get(1).encoded()));
      PrivateKey key = read.key();
      assertThat(KeyReader.read(Pem.blocksOf(Pem.encode(KEY, key.getEncoded())))).isEqualTo(key);
      if (key instanceof RSAKey && key.getAlgorithm().equals("RSA")) { // no other key is checked without a signature
        Signature signature = Signature.getInstance("SHA256withRSA");
        signature.initSign(key);
        byte[] signed = signature.sign();
        signature.initVerify(read.certificate().getPublicKey());
        assertThat(signature.verify(signed)).as("the key signs for its certificate").isTrue();
      }
    }
  }

  /// The text of a PEM file, or a revocation list in DER.
  private final class Files implements Target {
    @Override
    public int inputBytesMax() {
      return 4096;
    }

    @Override
    public List<byte[]> seeds() throws Exception {
      CertificateIssuer issuer = issuer(name("a"));
      Der revoked = Der.sequence(Der.sequence(Der.integer(BigInteger.TEN), CertificateIssuer.time(FROM)));
      byte[] list =
          issuer.sign(
              Der.sequence(
                  Der.integer(BigInteger.ONE), issuer.algorithm(), issuer.name(), CertificateIssuer.time(FROM),
                  revoked));
      byte[] certificate = Pem.encode(Pem.CERTIFICATE, issue(name("a"), name("a"), rsa.getPublic(), ofAuthority()));
      byte[] key = Pem.encode(KEY, rsa.getPrivate().getEncoded());
      byte[] both = Arrays.copyOf(certificate, certificate.length + key.length);
      System.arraycopy(key, 0, both, certificate.length, key.length);
      return List.of(list, Pem.encode("X509 CRL", list), both);
    }

    @Override
    public void run(byte[] input) throws Exception {
      List<Pem> blocks = Pem.blocksOf(input);
      for (Pem block : blocks) {
        assertThat(Pem.blocksOf(Pem.encode(KEY, block.content())).getFirst().content()).isEqualTo(block.content());
      }
      if (blocks.size() < 2) {
        RevokedSerials.of(input);
      } else {
        Authorities.of(input);
        Identity.of(input, input);
      }
    }
  }
}

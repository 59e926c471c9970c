package dev.kvorum.ctl;

import dev.kvorum.api.tls.Der;
import dev.kvorum.api.tls.KeyReader;
import dev.kvorum.api.tls.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;

/// Writes new keys and certificates for the training of the start-up caches. `dist/pack` deletes them afterwards.
///
/// `root` (P-256) signs `rsa`, which signs `ec` (P-256). Each has the files `NAME.crt`, with its chain, and `NAME.key`.
/// They have the extensions and the key formats that cfssl and OpenSSL write.
final class TrainingCertificates {
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;
  private static final Der TRUE = new Der(Der.BOOLEAN, new byte[] {-1});
  private static final Der ECDSA_SHA256 = sequence(Der.oid("1.2.840.10045.4.3.2"));
  private static final Der RSA_SHA256 = sequence(Der.oid("1.2.840.113549.1.1.11"), new Der(Der.NULL, new byte[0]));

  private record Holder(String name, KeyPair keys) {}

  private TrainingCertificates() {}

  /// @param words the directory to write to
  public static void main(String... words) throws IOException, GeneralSecurityException {
    Path directory = Path.of(words[0]);
    Holder root = holder("root", "EC", 256);
    Holder rsa = holder("rsa", "RSA", 2048);
    write(directory, root, certificate(root, root));
    byte[] intermediate = certificate(rsa, root);
    write(directory, rsa, intermediate);
    Holder ec = holder("ec", "EC", 256);
    Files.write(write(directory, ec, certificate(ec, rsa)), intermediate, StandardOpenOption.APPEND);
  }

  private static Holder holder(String name, String algorithm, int bits) throws GeneralSecurityException {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(bits);
    return new Holder(name, generator.generateKeyPair());
  }

  /// Returns the certificate's file.
  private static Path write(Path directory, Holder holder, byte[] certificate) throws IOException {
    Files.write(directory.resolve(holder.name + ".key"), key(holder.keys));
    return Files.write(directory.resolve(holder.name + ".crt"), certificate);
  }

  private static byte[] key(KeyPair keys) throws IOException {
    Der pkcs8 = Der.parse(keys.getPrivate().getEncoded());
    Der inner = Der.parse(pkcs8.part(2).content());
    if (keys.getPrivate().getAlgorithm().equals("RSA")) {
      return Pem.encode("RSA PRIVATE KEY", inner.encoded());
    }
    Der curve = Der.of(KeyReader.CURVE, pkcs8.part(1).part(1));
    Der point = Der.of(0xa1, Der.parse(keys.getPublic().getEncoded()).part(1));
    return Pem.encode("EC PRIVATE KEY", sequence(inner.part(0), inner.part(1), curve, point).encoded());
  }

  /// RFC 5280, section 4.1.
  private static byte[] certificate(Holder subject, Holder issuer) throws IOException, GeneralSecurityException {
    boolean isRsa = issuer.keys.getPrivate().getAlgorithm().equals("RSA");
    Der algorithm = isRsa ? RSA_SHA256 : ECDSA_SHA256;
    Der content =
        sequence(
            Der.of(0xa0, Der.integer(BigInteger.TWO)), // version 3
            Der.integer(BigInteger.ONE),
            algorithm,
            name(issuer),
            sequence(text(UTC_TIME, "700101000000Z"), text(GENERALIZED_TIME, "99991231235959Z")),
            name(subject),
            Der.parse(subject.keys.getPublic().getEncoded()),
            Der.of(0xa3, extensions(subject, issuer)));
    Signature signature = Signature.getInstance(isRsa ? "SHA256withRSA" : "SHA256withECDSA");
    signature.initSign(issuer.keys.getPrivate());
    signature.update(content.encoded());
    return Pem.encode(Pem.CERTIFICATE, sequence(content, algorithm, Der.bits(0, signature.sign())).encoded());
  }

  private static Der name(Holder holder) {
    return sequence(Der.of(Der.SET, sequence(Der.oid("2.5.4.3"), text(Der.UTF8_STRING, holder.name))));
  }

  private static Der extensions(Holder subject, Holder issuer) {
    return sequence(
        extension("2.5.29.14", text(Der.OCTET_STRING, subject.name)), // key identifiers
        extension("2.5.29.35", sequence(text(0x80, issuer.name))),
        extension("2.5.29.15", Der.bits(2, (byte) 0b1010_0100)), // signatures, key encipherment, certificates
        extension("2.5.29.19", sequence(TRUE)), // a CA
        extension("2.5.29.37", sequence(Der.oid("1.3.6.1.5.5.7.3.1"), Der.oid("1.3.6.1.5.5.7.3.2"))), // both sides
        extension("2.5.29.17", sequence(text(0x82, "localhost"), new Der(0x87, new byte[] {127, 0, 0, 1}))));
  }

  private static Der extension(String oid, Der value) {
    return sequence(Der.oid(oid), new Der(Der.OCTET_STRING, value.encoded()));
  }

  private static Der text(int tag, String text) {
    return new Der(tag, text.getBytes(StandardCharsets.US_ASCII));
  }

  private static Der sequence(Der... parts) {
    return Der.of(Der.SEQUENCE, parts);
  }
}

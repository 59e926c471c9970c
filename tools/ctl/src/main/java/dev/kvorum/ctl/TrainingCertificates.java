package dev.kvorum.ctl;

import static dev.kvorum.api.tls.CertificateIssuer.extension;
import static dev.kvorum.api.tls.Der.sequence;
import static dev.kvorum.api.tls.Der.text;

import dev.kvorum.api.tls.CertificateIssuer;
import dev.kvorum.api.tls.Der;
import dev.kvorum.api.tls.KeyReader;
import dev.kvorum.api.tls.Pem;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.time.Instant;
import java.util.List;

/// Writes new keys and certificates for the training of the start-up caches. `dist/pack` deletes them afterwards.
///
/// `root` (P-256) signs `rsa`, which signs `ec` (P-256). Each has the files `NAME.crt`, with its chain, and `NAME.key`.
/// They have the extensions and the key formats that cfssl and OpenSSL write.
final class TrainingCertificates {
  private static final Instant FAR_FUTURE = Instant.parse("9999-12-31T23:59:59Z");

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

  private static byte[] certificate(Holder subject, Holder issuer) throws IOException, GeneralSecurityException {
    CertificateIssuer signer = new CertificateIssuer(name(issuer), issuer.keys.getPrivate(), false);
    List<Der> extensions = extensions(subject, issuer);
    return Pem.encode(
        Pem.CERTIFICATE,
        signer.issue(BigInteger.ONE, name(subject), subject.keys.getPublic(), Instant.EPOCH, FAR_FUTURE, extensions));
  }

  private static Der name(Holder holder) {
    return CertificateIssuer.nameOf("2.5.4.3", holder.name);
  }

  private static List<Der> extensions(Holder subject, Holder issuer) {
    Der serverAndClient = sequence(Der.oid("1.3.6.1.5.5.7.3.1"), Der.oid("1.3.6.1.5.5.7.3.2"));
    return List.of(
        extension("2.5.29.14", false, text(Der.OCTET_STRING, subject.name)), // key identifiers
        extension("2.5.29.35", false, sequence(text(0x80, issuer.name))),
        extension("2.5.29.15", false, Der.bits(2, (byte) 0b1010_0100)), // signatures, key encipherment, certificates
        extension("2.5.29.19", false, sequence(Der.TRUE)), // a CA
        extension("2.5.29.37", false, serverAndClient),
        extension("2.5.29.17", false, sequence(text(0x82, "localhost"), new Der(0x87, new byte[] {127, 0, 0, 1}))));
  }
}

package dev.kvorum.server.tls;

import static dev.kvorum.api.tls.CertificateIssuer.extension;
import static dev.kvorum.api.tls.CertificateIssuer.time;

import dev.kvorum.api.tls.CertificateIssuer;
import dev.kvorum.api.tls.Der;
import dev.kvorum.api.tls.Pem;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;

/// A certificate authority that lives as long as a test, and whose certificates serve servers and clients alike.
public final class TestAuthority {
  private static final AtomicInteger SERIAL = new AtomicInteger(100);

  private final CertificateIssuer issuer;
  private final Issued own;

  /// A certificate in DER, and its keys.
  public record Issued(int serial, byte[] certificate, KeyPair keys) {
    /// In PEM, with the key as PKCS#8. Replaces what is there at once.
    public void write(Path certificateFile, Path keyFile) {
      replace(certificateFile, Pem.encode(Pem.CERTIFICATE, certificate));
      replace(keyFile, Pem.encode("PRIVATE KEY", keys.getPrivate().getEncoded()));
    }
  }

  public TestAuthority(String name) {
    KeyPair keys = newKeys();
    this.issuer = new CertificateIssuer(nameOf(name), keys.getPrivate(), false);
    Instant now = Instant.now();
    this.own = sign(name, List.of(), now.minusSeconds(60), now.plus(Duration.ofDays(1)), keys, true);
  }

  /// The file by which others trust this one.
  public Path write(Path file) {
    replace(file, Pem.encode(Pem.CERTIFICATE, own.certificate));
    return file;
  }

  /// For the JDK's clients.
  public TrustManager[] trustManagers() throws GeneralSecurityException, IOException {
    KeyStore known = KeyStore.getInstance("PKCS12");
    known.load(null, null);
    Pem certificate = new Pem(Pem.CERTIFICATE, false, own.certificate);
    known.setCertificateEntry("ca", Pem.certificates(List.of(certificate)).getFirst());
    TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
    factory.init(known);
    return factory.getTrustManagers();
  }

  /// Valid from a minute ago until tomorrow.
  ///
  /// @param hosts names and addresses
  public Issued issue(String commonName, String... hosts) {
    Instant now = Instant.now();
    return issue(commonName, now.minusSeconds(60), now.plus(Duration.ofDays(1)), hosts);
  }

  public Issued issue(String commonName, Instant from, Instant until, String... hosts) {
    return sign(commonName, List.of(hosts), from, until, newKeys(), false);
  }

  /// For other keys than the usual ones, which are ECDSA's with P-256.
  public Issued issue(KeyPair keys, String commonName, String... hosts) {
    Instant now = Instant.now();
    return sign(commonName, List.of(hosts), now.minusSeconds(60), now.plus(Duration.ofDays(1)), keys, false);
  }

  /// A revocation list in DER.
  public byte[] revoke(Issued... issued) throws GeneralSecurityException {
    List<Der> entries = new ArrayList<>();
    for (Issued one : issued) {
      entries.add(Der.of(Der.SEQUENCE, Der.integer(BigInteger.valueOf(one.serial)), time(Instant.now())));
    }
    Der list =
        Der.of(
            Der.SEQUENCE,
            Der.integer(BigInteger.ONE),
            issuer.algorithm(),
            issuer.name(),
            time(Instant.now().minusSeconds(60)),
            time(Instant.now().plus(Duration.ofDays(1))),
            Der.of(Der.SEQUENCE, entries.toArray(Der[]::new)));
    return issuer.sign(list);
  }

  static KeyPair newKeys() {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(256);
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static void replace(Path file, byte[] content) {
    try {
      Path written = Files.write(file.resolveSibling(file.getFileName() + ".new"), content);
      Files.move(written, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Issued sign(String subject, List<String> hosts, Instant from, Instant until, KeyPair of, boolean authority) {
    int serial = SERIAL.incrementAndGet();
    List<Der> extensions = new ArrayList<>();
    if (authority) {
      extensions.add(extension("2.5.29.19", false, Der.sequence(Der.TRUE)));
    }
    if (!hosts.isEmpty()) {
      Der[] names = hosts.stream().map(TestAuthority::alternative).toArray(Der[]::new);
      extensions.add(extension("2.5.29.17", false, Der.of(Der.SEQUENCE, names)));
    }
    extensions.add(extension("2.5.29.15", false, Der.bits(1, (byte) 0b1010_0110)));
    try {
      BigInteger number = BigInteger.valueOf(serial);
      return new Issued(serial, issuer.issue(number, nameOf(subject), of.getPublic(), from, until, extensions), of);
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static Der alternative(String host) {
    return Character.isDigit(host.charAt(0)) || host.contains(":")
        ? new Der(0x87, InetAddress.ofLiteral(host).getAddress())
        : new Der(0x82, host.getBytes(StandardCharsets.US_ASCII));
  }

  private static Der nameOf(String commonName) {
    return CertificateIssuer.nameOf("2.5.4.3", commonName);
  }
}

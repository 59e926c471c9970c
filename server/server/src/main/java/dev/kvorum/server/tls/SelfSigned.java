package dev.kvorum.server.tls;

import static dev.kvorum.api.tls.CertificateIssuer.extension;

import dev.kvorum.api.tls.CertificateIssuer;
import dev.kvorum.api.tls.Der;
import dev.kvorum.api.tls.Pem;
import dev.kvorum.env.Platform;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// A self-signed certificate and its key, in etcd's files and format. etcd and Kvorum can use each other's files.
///
/// @param certificate X.509 in PEM
/// @param key SEC1 in PEM
record SelfSigned(Path certificate, Path key) {
  private static final Logger LOG = LoggerFactory.getLogger(SelfSigned.class);

  private static final Duration YEAR = Duration.ofDays(365);

  private static final int SERIAL_BITS = 128;
  private static final int CURVE_BYTES = 66;
  private static final Der CURVE = Der.oid("1.3.132.0.35");
  private static final Der SERVER_AUTH = Der.oid("1.3.6.1.5.5.7.3.1");

  /// Those in `directory`, which are made when one is missing.
  ///
  /// @param hosts names and addresses that the certificate is for
  static SelfSigned in(Path directory, List<String> hosts, long years) throws IOException {
    Path home = directory.toAbsolutePath();
    SelfSigned files = new SelfSigned(home.resolve("cert.pem"), home.resolve("key.pem"));
    if (!Files.exists(files.certificate) || !Files.exists(files.key)) {
      Files.createDirectories(home, Platform.createdWith("rwx------"));
      files.make(hosts, YEAR.multipliedBy(years));
    }
    return files;
  }

  private void make(List<String> hosts, Duration validity) throws IOException {
    Instant now = Instant.now();
    LOG.atWarn().addKeyValue("certificate-validity-bound-not-after", now.plus(validity).toString())
        .log("automatically generate certificates");
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
      generator.initialize(new ECGenParameterSpec("secp521r1"));
      KeyPair pair = generator.generateKeyPair();
      Files.write(certificate, certificate(pair, hosts, now, now.plus(validity)));
      LOG.atInfo().addKeyValue("path", certificate.toString()).log("created cert file");
      writeSecret(Pem.encode("EC PRIVATE KEY", keyOf(pair).encoded()));
      LOG.atInfo().addKeyValue("path", key.toString()).log("created key file");
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot make a certificate: " + e.getMessage(), e);
    }
  }

  private void writeSecret(byte[] secret) throws IOException {
    Files.deleteIfExists(key);
    Set<StandardOpenOption> options = Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
    try (SeekableByteChannel file = Files.newByteChannel(key, options, Platform.createdWith("rw-------"))) {
      file.write(ByteBuffer.wrap(secret));
    }
  }

  // ---- RFC 5280 ----

  /// A certificate in PEM, signed by its own key.
  private static byte[] certificate(KeyPair pair, List<String> hosts, Instant from, Instant until)
      throws IOException, GeneralSecurityException {
    Der name = CertificateIssuer.nameOf("2.5.4.10", "etcd"); // the organization
    List<Der> extensions = extensions(Der.parse(pair.getPublic().getEncoded()), hosts);
    BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom());
    CertificateIssuer self = new CertificateIssuer(name, pair.getPrivate(), true);
    return Pem.encode(Pem.CERTIFICATE, self.issue(serial, name, pair.getPublic(), from, until, extensions));
  }

  private static List<Der> extensions(Der open, List<String> hosts) throws IOException, GeneralSecurityException {
    byte[] point = open.parts().getLast().content();
    MessageDigest digest = MessageDigest.getInstance("SHA-1");
    digest.update(point, 1, point.length - 1);
    List<Der> extensions = new ArrayList<>();
    // what the key may be used for: signatures, encipherment of keys, revocation lists
    extensions.add(extension("2.5.29.15", true, Der.bits(1, (byte) 0b1010_0010)));
    extensions.add(extension("2.5.29.37", false, Der.sequence(SERVER_AUTH)));
    // it is its own CA
    extensions.add(extension("2.5.29.19", true, Der.sequence(Der.TRUE)));
    extensions.add(extension("2.5.29.14", false, new Der(Der.OCTET_STRING, digest.digest())));
    Der[] names = names(hosts);
    if (names.length > 0) {
      extensions.add(extension("2.5.29.17", false, Der.of(Der.SEQUENCE, names)));
    }
    return extensions;
  }

  /// An empty host and the path of a Unix socket are no names.
  private static Der[] names(List<String> hosts) {
    List<Der> names = new ArrayList<>();
    for (String host : hosts) {
      InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
      if (address != null) {
        names.add(new Der(0x87, address.getAddress()));
      } else if (!host.isEmpty() && !host.contains("/")) {
        names.add(new Der(0x82, host.getBytes(StandardCharsets.US_ASCII)));
      }
    }
    return names.toArray(Der[]::new);
  }

  // ---- RFC 5915 ----

  private static Der keyOf(KeyPair pair) throws IOException {
    byte[] number = ((ECPrivateKey) pair.getPrivate()).getS().toByteArray();
    byte[] padded = new byte[CURVE_BYTES];
    int length = Math.min(number.length, CURVE_BYTES);
    System.arraycopy(number, number.length - length, padded, CURVE_BYTES - length, length);
    return Der.of(
        Der.SEQUENCE,
        Der.integer(BigInteger.ONE),
        new Der(Der.OCTET_STRING, padded),
        Der.of(0xa0, CURVE),
        Der.of(0xa1, Der.parse(pair.getPublic().getEncoded()).parts().getLast()));
  }
}

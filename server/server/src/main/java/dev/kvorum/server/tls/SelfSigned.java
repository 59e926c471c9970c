package dev.kvorum.server.tls;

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
import java.security.Signature;
import java.security.interfaces.ECPrivateKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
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
  private static final int UTC_TIME = 0x17;
  private static final int GENERALIZED_TIME = 0x18;

  /// From then on years are written with four digits.
  private static final Instant LONG_YEARS = Instant.parse("2050-01-01T00:00:00Z");

  private static final int SERIAL_BITS = 128;
  private static final int CURVE_BYTES = 66;
  private static final Der CURVE = Der.oid("1.3.132.0.35");
  private static final Der SHA512_WITH_ECDSA = Der.of(Der.SEQUENCE, Der.oid("1.2.840.10045.4.3.4"));
  private static final Der SHA512_WITH_RSA =
      Der.of(Der.SEQUENCE, Der.oid("1.2.840.113549.1.1.13"), new Der(0x05, new byte[0]));
  private static final Der SERVER_AUTH = Der.oid("1.3.6.1.5.5.7.3.1");
  private static final Der CLIENT_AUTH = Der.oid("1.3.6.1.5.5.7.3.2");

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
      Files.write(certificate, certificate(pair, hosts, now, now.plus(validity), false));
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

  /// A certificate in PEM for an ECDSA or RSA key, signed by that key.
  ///
  /// @param alsoForClients whether a client may present it, too
  static byte[] certificate(KeyPair pair, List<String> hosts, Instant from, Instant until, boolean alsoForClients)
      throws IOException, GeneralSecurityException {
    boolean isRsa = pair.getPrivate().getAlgorithm().equals("RSA");
    Der algorithm = isRsa ? SHA512_WITH_RSA : SHA512_WITH_ECDSA;
    Der usage = alsoForClients ? Der.of(Der.SEQUENCE, SERVER_AUTH, CLIENT_AUTH) : Der.of(Der.SEQUENCE, SERVER_AUTH);
    Der content = contentOf(pair, algorithm, usage, hosts, from, until);
    Signature signature = Signature.getInstance(isRsa ? "SHA512withRSA" : "SHA512withECDSA");
    signature.initSign(pair.getPrivate());
    signature.update(content.encoded());
    Der signed = Der.of(Der.SEQUENCE, content, algorithm, Der.bits(0, signature.sign()));
    return Pem.encode(Pem.CERTIFICATE, signed.encoded());
  }

  private static Der contentOf(KeyPair pair, Der algorithm, Der usage, List<String> hosts, Instant from, Instant until)
      throws IOException, GeneralSecurityException {
    Der name =
        Der.of(
            Der.SEQUENCE,
            Der.of(Der.SET, Der.of(Der.SEQUENCE, Der.oid("2.5.4.10"), new Der(Der.UTF8_STRING, ascii("etcd")))));
    Der open = Der.parse(pair.getPublic().getEncoded());
    return Der.of(
        Der.SEQUENCE,
        Der.of(0xa0, Der.integer(BigInteger.TWO)), // version 3
        Der.integer(new BigInteger(SERIAL_BITS, new SecureRandom())),
        algorithm,
        name,
        Der.of(Der.SEQUENCE, time(from), time(until)),
        name,
        open,
        Der.of(0xa3, Der.of(Der.SEQUENCE, extensions(open, usage, hosts))));
  }

  private static Der time(Instant at) {
    boolean isShort = at.isBefore(LONG_YEARS);
    String text =
        DateTimeFormatter.ofPattern((isShort ? "yy" : "yyyy") + "MMddHHmmss'Z'").withZone(ZoneOffset.UTC).format(at);
    return new Der(isShort ? UTC_TIME : GENERALIZED_TIME, ascii(text));
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  private static Der[] extensions(Der open, Der usage, List<String> hosts)
      throws IOException, GeneralSecurityException {
    byte[] point = open.parts().getLast().content();
    MessageDigest digest = MessageDigest.getInstance("SHA-1");
    digest.update(point, 1, point.length - 1);
    List<Der> extensions = new ArrayList<>();
    // what the key may be used for: signatures, encipherment of keys, revocation lists
    extensions.add(extension("2.5.29.15", true, Der.bits(1, (byte) 0b1010_0010)));
    extensions.add(extension("2.5.29.37", false, usage));
    // it is its own CA
    extensions.add(extension("2.5.29.19", true, Der.of(Der.SEQUENCE, new Der(Der.BOOLEAN, new byte[] {-1}))));
    extensions.add(extension("2.5.29.14", false, new Der(Der.OCTET_STRING, digest.digest())));
    Der[] names = names(hosts);
    if (names.length > 0) {
      extensions.add(extension("2.5.29.17", false, Der.of(Der.SEQUENCE, names)));
    }
    return extensions.toArray(Der[]::new);
  }

  private static Der extension(String name, boolean critical, Der value) {
    Der content = new Der(Der.OCTET_STRING, value.encoded());
    return critical
        ? Der.of(Der.SEQUENCE, Der.oid(name), new Der(Der.BOOLEAN, new byte[] {-1}), content)
        : Der.of(Der.SEQUENCE, Der.oid(name), content);
  }

  /// An empty host and the path of a Unix socket are no names.
  private static Der[] names(List<String> hosts) {
    List<Der> names = new ArrayList<>();
    for (String host : hosts) {
      InetAddress address = NetUtil.createInetAddressFromIpAddressString(host);
      if (address != null) {
        names.add(new Der(0x87, address.getAddress()));
      } else if (!host.isEmpty() && !host.contains("/")) {
        names.add(new Der(0x82, ascii(host)));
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

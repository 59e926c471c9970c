package dev.kvorum.server.tls;

import dev.kvorum.api.tls.Pem;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.cert.CRLException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509CRL;
import java.security.cert.X509CRLEntry;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Date;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The serial numbers of revoked certificates. As in etcd, a list applies to every CA, even when it has expired.
record RevokedSerials(Set<BigInteger> serials) {
  private static final Logger LOG = LoggerFactory.getLogger(RevokedSerials.class);

  /// @param file one list in DER, or any number in PEM
  static RevokedSerials of(byte[] file) throws IOException {
    List<byte[]> lists = new ArrayList<>();
    for (Pem block : Pem.allBlocksOf(file)) {
      if (block.label().equals("X509 CRL")) {
        lists.add(block.content());
      }
    }
    if (lists.isEmpty()) {
      lists.add(file);
    }
    Set<BigInteger> serials = new HashSet<>();
    for (byte[] list : lists) {
      addTo(serials, list);
    }
    return new RevokedSerials(Set.copyOf(serials));
  }

  private static void addTo(Set<BigInteger> serials, byte[] list) throws IOException {
    try {
      X509CRL read =
          (X509CRL) CertificateFactory.getInstance("X.509").generateCRL(new ByteArrayInputStream(list));
      Date next = read.getNextUpdate();
      if (next != null && next.toInstant().isBefore(Instant.now())) {
        LOG.atWarn().addKeyValue("issuer", read.getIssuerX500Principal().getName())
            .addKeyValue("next-update", next.toInstant().toString())
            .log("the certificate revocation list is out of date; it is used nevertheless");
      }
      Collection<? extends X509CRLEntry> entries = Objects.requireNonNullElse(read.getRevokedCertificates(), Set.of());
      entries.forEach(entry -> serials.add(entry.getSerialNumber()));
    } catch (CRLException | CertificateException e) {
      throw new IOException("x509: malformed crl", e);
    }
  }

  /// @throws CertificateException when one of `chain` was revoked
  void check(List<X509Certificate> chain) throws CertificateException {
    for (X509Certificate certificate : chain) {
      if (serials.contains(certificate.getSerialNumber())) {
        String serial = certificate.getSerialNumber().toString(16);
        throw new CertificateException(
            "transport: certificate serial " + "0".repeat(serial.length() % 2) + serial + " revoked");
      }
    }
  }
}

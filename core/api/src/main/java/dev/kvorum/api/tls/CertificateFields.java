package dev.kvorum.api.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The fields of a certificate as they are encoded (RFC 5280, section 4.1).
///
/// The JDK's accessors are not enough to verify as Go does. They compare names after normalising them, and they drop a
/// whole non-critical extension if one entry in it does not suit the JDK.
///
/// @param extensions by the content of their object identifiers
record CertificateFields(ByteBuffer issuer, ByteBuffer subject, Map<ByteBuffer, Extension> extensions) {
  static final ByteBuffer KEY_USAGE = id("2.5.29.15");
  static final ByteBuffer ALTERNATIVE_NAMES = id("2.5.29.17");
  static final ByteBuffer BASIC_CONSTRAINTS = id("2.5.29.19");
  static final ByteBuffer NAME_CONSTRAINTS = id("2.5.29.30");
  static final ByteBuffer CRL_DISTRIBUTION_POINTS = id("2.5.29.31");
  static final ByteBuffer POLICIES = id("2.5.29.32");
  static final ByteBuffer POLICY_MAPPINGS = id("2.5.29.33");
  static final ByteBuffer POLICY_CONSTRAINTS = id("2.5.29.36");
  static final ByteBuffer EXTENDED_KEY_USAGE = id("2.5.29.37");
  static final ByteBuffer INHIBIT_ANY_POLICY = id("2.5.29.54");

  /// The tags of a `GeneralName`.
  static final int EMAIL = 0x81;
  static final int DNS = 0x82;
  static final int URI = 0x86;
  static final int IP = 0x87;

  static final int EXTENSIONS = 0xa3;
  private static final int VERSION = 0xa0;

  /// @param value not yet parsed
  record Extension(boolean critical, byte[] value) {}

  static ByteBuffer id(String oid) {
    return ByteBuffer.wrap(Der.oid(oid).content());
  }

  static byte[] encodingOf(X509Certificate certificate) throws IOException {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IOException("malformed certificate", e);
    }
  }

  static CertificateFields of(byte[] certificate) throws IOException {
    List<Der> fields = signedFields(certificate);
    int issuer = issuerIndex(fields);
    Map<ByteBuffer, Extension> extensions = new HashMap<>();
    Der last = fields.get(fields.size() - 1);
    for (Der extension : last.tag() == EXTENSIONS ? last.part(0).tagged(Der.SEQUENCE).parts() : List.<Der>of()) {
      boolean hasFlag = extension.tagged(Der.SEQUENCE).parts().size() > 2;
      byte[] value = extension.part(hasFlag ? 2 : 1).tagged(Der.OCTET_STRING).content();
      if (extensions.put(extension.part(0).id(), new Extension(hasFlag && extension.part(1).truth(), value)) != null) {
        throw new IOException("certificate contains duplicate extensions");
      }
    }
    return new CertificateFields(
        ByteBuffer.wrap(fields.get(issuer).encoded()), ByteBuffer.wrap(fields.get(issuer + 2).encoded()), extensions);
  }

  /// The parts of the `TBSCertificate`, in a new list.
  static List<Der> signedFields(byte[] certificate) throws IOException {
    List<Der> fields = new ArrayList<>(Der.parse(certificate).part(0).parts());
    if (fields.size() < 6) {
      throw new IOException("malformed certificate");
    }
    return fields;
  }

  /// The validity follows the issuer, and the subject follows the validity.
  static int issuerIndex(List<Der> signedFields) {
    return signedFields.get(0).tag() == VERSION ? 3 : 2;
  }

  /// @return null if the certificate does not have the extension
  @Nullable Der value(ByteBuffer id) throws IOException {
    Extension extension = extensions.get(id);
    return extension == null ? null : Der.parse(extension.value);
  }

  /// The entries of an extension that is a sequence; empty if the certificate does not have the extension.
  List<Der> entries(ByteBuffer id) throws IOException {
    Der value = value(id);
    return value == null ? List.of() : value.tagged(Der.SEQUENCE).parts();
  }

  /// How many CAs may follow this one in a chain, by the basic constraints; -1 if these do not say that it is a CA.
  int intermediatesMax() throws IOException {
    List<Der> parts = entries(BASIC_CONSTRAINTS);
    int flags = !parts.isEmpty() && parts.get(0).tag() == Der.BOOLEAN ? 1 : 0;
    int count = parts.size() > flags ? parts.get(flags).tagged(Der.INTEGER).count() : Integer.MAX_VALUE;
    return flags > 0 && parts.get(0).truth() ? count : -1;
  }
}

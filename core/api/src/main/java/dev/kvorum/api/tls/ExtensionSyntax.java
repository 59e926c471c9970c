package dev.kvorum.api.tls;

import static dev.kvorum.api.tls.CertificateSyntax.require;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Refuses a certificate if one of the extensions that Go reads is malformed (RFC 5280, section 4.2). The JDK ignores a
/// malformed extension unless it is critical.
final class ExtensionSyntax {
  private static final ByteBuffer SUBJECT_KEY_ID = CertificateFields.id("2.5.29.14");
  private static final ByteBuffer AUTHORITY_KEY_ID = CertificateFields.id("2.5.29.35");
  private static final ByteBuffer AUTHORITY_ACCESS = CertificateFields.id("1.3.6.1.5.5.7.1.1");

  /// The tag of the name of a distribution point, and of the full name inside it.
  private static final int POINT_NAME = 0xa0;

  private ExtensionSyntax() {}

  static void check(CertificateFields certificate) throws IOException {
    checkRestrictions(certificate);
    checkPolicies(certificate);
    checkReferences(certificate);
    for (Der name : certificate.entries(CertificateFields.ALTERNATIVE_NAMES)) {
      int length = name.content().length;
      if (name.tag() == CertificateFields.IP && length != 4 && length != 16) {
        throw new IOException("cannot parse IP address of length " + length);
      }
    }
  }

  private static void checkRestrictions(CertificateFields certificate) throws IOException {
    Der usage = certificate.value(CertificateFields.KEY_USAGE);
    require(usage == null || isBitString(usage), "invalid key usage");
    for (Der purpose : certificate.entries(CertificateFields.EXTENDED_KEY_USAGE)) {
      purpose.id();
    }
    certificate.intermediatesMax();
    NameConstraints.of(certificate);
  }

  /// The first byte counts the unused bits of the last byte, which must be zero.
  private static boolean isBitString(Der value) {
    byte[] bits = value.content();
    if (value.tag() != Der.BIT_STRING || bits.length == 0 || (bits[0] & ~7) != 0) {
      return false;
    }
    return Integer.numberOfTrailingZeros(bits[bits.length - 1]) >= bits[0] && (bits.length > 1 || bits[0] == 0);
  }

  private static void checkPolicies(CertificateFields certificate) throws IOException {
    Set<ByteBuffer> policies = new HashSet<>();
    for (Der information : certificate.entries(CertificateFields.POLICIES)) {
      require(policies.add(information.tagged(Der.SEQUENCE).part(0).longId()), "invalid certificate policies");
    }
    for (Der mapping : certificate.entries(CertificateFields.POLICY_MAPPINGS)) {
      mapping.tagged(Der.SEQUENCE).part(0).longId();
      mapping.part(1).longId();
    }
    int previous = Policies.REQUIRE_EXPLICIT_POLICY - 1;
    for (Der limit : certificate.entries(CertificateFields.POLICY_CONSTRAINTS)) {
      require(limit.tag() > previous && limit.tag() <= Policies.INHIBIT_POLICY_MAPPING, "invalid policy constraints");
      limit.count();
      previous = limit.tag();
    }
    Der inhibitAny = certificate.value(CertificateFields.INHIBIT_ANY_POLICY);
    if (inhibitAny != null) {
      inhibitAny.tagged(Der.INTEGER).count();
    }
  }

  /// Verification does not use these extensions.
  private static void checkReferences(CertificateFields certificate) throws IOException {
    for (ByteBuffer id : List.of(SUBJECT_KEY_ID, AUTHORITY_KEY_ID, AUTHORITY_ACCESS)) {
      CertificateFields.Extension extension = certificate.extensions().get(id);
      require(extension == null || !extension.critical(), "extension incorrectly marked critical");
    }
    Der keyId = certificate.value(SUBJECT_KEY_ID);
    require(keyId == null || keyId.tag() == Der.OCTET_STRING, "invalid subject key identifier");
    certificate.entries(AUTHORITY_KEY_ID);
    for (Der access : certificate.entries(AUTHORITY_ACCESS)) {
      access.tagged(Der.SEQUENCE).part(0).id();
    }
    for (Der point : certificate.entries(CertificateFields.CRL_DISTRIBUTION_POINTS)) {
      for (Der part : point.tagged(Der.SEQUENCE).parts()) {
        if (part.tag() == POINT_NAME) {
          part.part(0).tagged(POINT_NAME).parts();
        }
      }
    }
  }
}

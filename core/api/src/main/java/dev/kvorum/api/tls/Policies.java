package dev.kvorum.api.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Checks the certificate policies of a chain (RFC 5280, section 6.1) for a caller that accepts any policy.
///
/// The only question is whether a policy is left where a CA requires one. So the last level of the RFC's policy tree is
/// enough, as a set.
final class Policies {
  private static final ByteBuffer ANY = CertificateFields.id("2.5.29.32.0");
  static final int REQUIRE_EXPLICIT_POLICY = 0x80;
  static final int INHIBIT_POLICY_MAPPING = 0x81;

  /// The policies that the next certificate may assert.
  private Set<ByteBuffer> expected = Set.of(ANY);

  /// Each counts the certificates that may follow before the restriction applies.
  private int untilExplicit = Integer.MAX_VALUE;
  private int untilNoMapping = Integer.MAX_VALUE;
  private int untilNoAny = Integer.MAX_VALUE;

  private Policies() {}

  /// @param chain from the leaf to the root. The policies of the root do not count
  static boolean areValid(List<CertificateFields> chain) throws IOException {
    Policies state = new Policies();
    for (int i = chain.size() - 2; i >= 0; i--) {
      if (!state.accept(chain.get(i), i == 0)) {
        return false;
      }
    }
    return true;
  }

  private boolean accept(CertificateFields certificate, boolean leaf) throws IOException {
    boolean selfIssued = certificate.issuer().equals(certificate.subject());
    Set<ByteBuffer> valid = new HashSet<>();
    for (Der information : certificate.entries(CertificateFields.POLICIES)) {
      ByteBuffer policy = id(information, 0);
      if (!policy.equals(ANY) && (expected.contains(policy) || expected.contains(ANY))) {
        valid.add(policy);
      } else if (policy.equals(ANY) && (untilNoAny > 0 || selfIssued && !leaf)) {
        valid.addAll(expected);
      }
    }
    if (leaf) {
      boolean required = untilExplicit <= 1 || limit(certificate, REQUIRE_EXPLICIT_POLICY) == 0;
      return !required || !valid.isEmpty();
    }
    if (!map(certificate.entries(CertificateFields.POLICY_MAPPINGS), valid)) {
      return false;
    }
    int step = selfIssued ? 0 : 1;
    untilExplicit = Math.min(untilExplicit - step, limit(certificate, REQUIRE_EXPLICIT_POLICY));
    untilNoMapping = Math.min(untilNoMapping - step, limit(certificate, INHIBIT_POLICY_MAPPING));
    Der inhibitAny = certificate.value(CertificateFields.INHIBIT_ANY_POLICY);
    untilNoAny = Math.min(untilNoAny - step, inhibitAny == null ? Integer.MAX_VALUE : inhibitAny.count());
    return true;
  }

  /// Sets [#expected]. Returns false for a mapping from or to "any policy", which the RFC forbids.
  private boolean map(List<Der> mappings, Set<ByteBuffer> valid) throws IOException {
    Set<ByteBuffer> next = new HashSet<>(valid);
    for (Der mapping : mappings) {
      if (id(mapping, 0).equals(ANY) || id(mapping, 1).equals(ANY)) {
        return false;
      }
      next.remove(id(mapping, 0));
    }
    for (Der mapping : mappings) {
      if (untilNoMapping > 0 && (valid.contains(id(mapping, 0)) || valid.contains(ANY))) {
        next.add(id(mapping, 1));
      }
    }
    expected = next;
    return true;
  }

  private static int limit(CertificateFields certificate, int tag) throws IOException {
    for (Der constraint : certificate.entries(CertificateFields.POLICY_CONSTRAINTS)) {
      if (constraint.tag() == tag) {
        return constraint.count();
      }
    }
    return Integer.MAX_VALUE;
  }

  private static ByteBuffer id(Der sequence, int index) throws IOException {
    return ByteBuffer.wrap(sequence.part(index).content());
  }
}

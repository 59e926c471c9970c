package dev.kvorum.api.tls;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.Provider;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Searches for a valid chain from a certificate to a trusted root, by the rules of Go's `crypto/x509`. Members of
/// Kvorum and of etcd must trust the same certificates.
///
/// The JDK's PKIX code has other rules. It ignores the dates and constraints of a root, and accepts SHA-1. It refuses a
/// renewed intermediate whose old serial number is in the leaf, and a common name outside of the name constraints.
///
/// One valid chain is enough: a CA file may hold an expired root beside its renewal.
final class ChainSearch {
  /// Extended key usages.
  static final ByteBuffer SERVER = CertificateFields.id("1.3.6.1.5.5.7.3.1");
  static final ByteBuffer CLIENT = CertificateFields.id("1.3.6.1.5.5.7.3.2");

  /// Bounds the work for one handshake, as in Go.
  private static final int SIGNATURES_MAX = 100;

  private static final String UNKNOWN = "certificate signed by unknown authority";

  private final Authorities roots;
  private final List<ChainLink> intermediates;
  private final ByteBuffer usage;
  private final Instant now;
  private final @Nullable Provider provider;

  /// From the leaf upwards, as far as the search has come.
  private final List<ChainLink> chain = new ArrayList<>();

  private int signatures;
  private String failure = UNKNOWN;

  /// @param usage [#SERVER] or [#CLIENT]
  /// @param provider see [ChainLink#signatureObjection]
  ChainSearch(
      Authorities roots, List<ChainLink> intermediates, ByteBuffer usage, Instant now, @Nullable Provider provider) {
    this.roots = roots;
    this.intermediates = intermediates;
    this.usage = usage;
    this.now = now;
    this.provider = provider;
  }

  /// Call it once.
  ///
  /// @param leaf has passed [ChainLink#objection]
  /// @return why there is no valid chain, in Go's words; null if there is one
  /// @throws IOException if a certificate is malformed
  @Nullable String objection(ChainLink leaf) throws IOException {
    chain.add(leaf);
    if (roots.named(leaf.fields().subject()).stream().anyMatch(root -> root.certificate().equals(leaf.certificate()))) {
      return chainObjection();
    }
    return extend() ? null : failure;
  }

  private boolean extend() throws IOException {
    ByteBuffer issuer = chain.get(chain.size() - 1).fields().issuer();
    for (ChainLink root : roots.named(issuer)) {
      if (leadsToValidChain(root, true)) {
        return true;
      }
    }
    for (ChainLink intermediate : intermediates) {
      if (intermediate.fields().subject().equals(issuer) && leadsToValidChain(intermediate, false)) {
        return true;
      }
    }
    return false;
  }

  private boolean leadsToValidChain(ChainLink issuer, boolean root) throws IOException {
    if (++signatures > SIGNATURES_MAX) {
      failure = "signature check attempts limit reached while verifying certificate chain";
      return false;
    }
    if (chain.stream().anyMatch(issuer::isSameEntity)) {
      return false;
    }
    String unsigned = chain.get(chain.size() - 1).signatureObjection(issuer, provider);
    if (unsigned != null) {
      if (failure.equals(UNKNOWN)) {
        String name = SubjectNames.commonName(issuer.certificate());
        failure +=
            " (possibly because of \"x509: " + unsigned + "\" while trying to verify candidate authority certificate \""
                + (name == null ? "serial:" + issuer.certificate().getSerialNumber() : name) + "\")";
      }
      return false;
    }
    if (!passes(issuerObjection(issuer, root))) {
      return false;
    }
    chain.add(issuer);
    boolean valid = root ? passes(chainObjection()) : extend();
    chain.remove(chain.size() - 1);
    return valid;
  }

  private boolean passes(@Nullable String objection) {
    if (objection != null) {
      failure = objection;
    }
    return objection == null;
  }

  private @Nullable String issuerObjection(ChainLink issuer, boolean root) throws IOException {
    int intermediatesMax = issuer.certificate().getBasicConstraints();
    if (intermediatesMax < 0 && !root) {
      return "certificate is not authorized to sign other certificates";
    }
    if (intermediatesMax >= 0 && chain.size() - 1 > intermediatesMax) {
      return "too many intermediates for path length constraint";
    }
    return issuer.objection(now);
  }

  /// The checks that need the whole chain.
  private @Nullable String chainObjection() throws IOException {
    List<Der> namesBelow = new ArrayList<>();
    for (ChainLink link : chain) {
      if (!link.allows(usage)) {
        return "certificate specifies an incompatible key usage";
      }
      NameConstraints constraints = NameConstraints.of(link.fields());
      for (int i = 0; constraints != null && i < namesBelow.size(); i++) {
        String objection = constraints.objection(namesBelow.get(i));
        if (objection != null) {
          return "a root or intermediate certificate is not authorized to sign for this name: " + objection;
        }
      }
      namesBelow.addAll(link.fields().entries(CertificateFields.ALTERNATIVE_NAMES));
    }
    return Policies.areValid(chain.stream().map(ChainLink::fields).toList())
        ? null
        : "no valid chains built: 1 candidate chains with invalid policies";
  }
}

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

  /// Bounds the work for name constraints, which grows with the product of names and constraints.
  private static final int COMPARISONS_MAX = 250_000;

  private static final Objection UNKNOWN =
      new Objection(RefusedCertificate.Reason.UNKNOWN_AUTHORITY, "certificate signed by unknown authority");

  private final Authorities roots;
  private final List<ChainLink> intermediates;
  private final ByteBuffer usage;
  private final Instant now;
  private final @Nullable Provider provider;

  /// From the leaf upwards, as far as the search has come.
  private final List<ChainLink> chain = new ArrayList<>();

  private int signatures;
  private long comparisons;
  private Objection failure = UNKNOWN;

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
  /// @return null if there is a valid chain
  /// @throws IOException if a certificate is malformed
  @Nullable Objection objection(ChainLink leaf) throws IOException {
    if (!passes(leaf.hasHandshakeKey() ? leaf.objection(now) : new Objection("unsupported type of public key"))) {
      return failure;
    }
    chain.add(leaf);
    for (ChainLink root : roots.named(leaf.fields().subject()).usable()) {
      if (root.certificate().equals(leaf.certificate())) {
        return chainObjection();
      }
    }
    return extend() ? null : failure;
  }

  private boolean extend() throws IOException {
    ByteBuffer issuer = chain.get(chain.size() - 1).fields().issuer();
    Authorities.Namesakes trusted = roots.named(issuer);
    for (String malformed : trusted.malformed()) {
      suspect(malformed + "\" while trying to parse a trusted certificate with the issuer's name");
    }
    for (ChainLink root : trusted.usable()) {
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
      failure = new Objection("signature check attempts limit reached while verifying certificate chain");
      return false;
    }
    if (chain.stream().anyMatch(issuer::isSameEntity)) {
      return false;
    }
    String unsigned = chain.get(chain.size() - 1).signatureObjection(issuer, provider);
    if (unsigned != null) {
      String name = SubjectNames.commonName(issuer.certificate());
      suspect(
          unsigned + "\" while trying to verify candidate authority certificate \""
              + (name == null ? "serial:" + issuer.certificate().getSerialNumber() : name) + "\"");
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

  /// Keeps the first possible cause of an unknown authority.
  private void suspect(String cause) {
    if (failure.equals(UNKNOWN)) {
      failure = new Objection(UNKNOWN.reason(), UNKNOWN.text() + " (possibly because of \"x509: " + cause + ")");
    }
  }

  private boolean passes(@Nullable Objection objection) {
    if (objection != null) {
      failure = objection;
    }
    return objection == null;
  }

  private @Nullable Objection issuerObjection(ChainLink issuer, boolean root) throws IOException {
    int intermediatesMax = issuer.fields().intermediatesMax();
    if (intermediatesMax < 0 && !root) {
      return new Objection("certificate is not authorized to sign other certificates");
    }
    if (intermediatesMax >= 0 && chain.size() - 1 > intermediatesMax) {
      return new Objection("too many intermediates for path length constraint");
    }
    return issuer.objection(now);
  }

  /// The checks that need the whole chain.
  private @Nullable Objection chainObjection() throws IOException {
    List<Der> namesBelow = new ArrayList<>();
    for (ChainLink link : chain) {
      if (!link.allows(usage)) {
        return new Objection("certificate specifies an incompatible key usage");
      }
      NameConstraints constraints = NameConstraints.of(link.fields());
      for (int i = 0; constraints != null && i < namesBelow.size(); i++) {
        comparisons += constraints.size();
        if (comparisons > COMPARISONS_MAX) {
          return new Objection("too many names and name constraints");
        }
        String objection = constraints.objection(namesBelow.get(i));
        if (objection != null) {
          return new Objection(
              "a root or intermediate certificate is not authorized to sign for this name: " + objection);
        }
      }
      namesBelow.addAll(link.fields().entries(CertificateFields.ALTERNATIVE_NAMES));
    }
    return Policies.areValid(chain.stream().map(ChainLink::fields).toList())
        ? null
        : new Objection("no valid chains built: 1 candidate chains with invalid policies");
  }
}

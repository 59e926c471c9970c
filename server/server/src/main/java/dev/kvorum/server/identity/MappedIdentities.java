package dev.kvorum.server.identity;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Digests;
import dev.kvorum.member.request.OutsideIdentity;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.config.IdentityFile;
import dev.kvorum.server.config.IdentityFile.Issuer;
import dev.kvorum.server.config.IdentityFile.KeySource;
import dev.kvorum.server.config.IdentityFile.Mappings;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// The identities of one content of the identity file. It remembers the tokens that it has verified. Any thread.
final class MappedIdentities {
  /// Each takes about 300 bytes.
  private static final int VERIFIED_MAX = 32_768;

  private final IdentityFile file;
  private final Map<KeySource, IssuerKeys> keys;
  private final Clock clock;
  /// By the token's SHA-256. A change of keys replaces the map, so a verification that still runs leaves no entry.
  private volatile Map<Bytes, OutsideIdentity> verified = new ConcurrentHashMap<>();

  /// @param keys of all issuers in `file`
  MappedIdentities(IdentityFile file, Map<KeySource, IssuerKeys> keys, Clock clock) {
    this.file = file;
    this.keys = keys;
    this.clock = clock;
  }

  IdentityFile file() {
    return file;
  }

  Map<KeySource, IssuerKeys> keys() {
    return keys;
  }

  void forgetTokens() {
    verified = new ConcurrentHashMap<>();
  }

  /// A whole name counts before a prefix.
  ///
  /// @param shown the name for the logs
  static @Nullable OutsideIdentity find(Mappings mappings, String name, String shown, long endMillis) {
    String exact = mappings.byName().get(name);
    String user = exact == null ? mappings.userByPrefix(name) : exact;
    return user == null ? null : new OutsideIdentity(shown, user, exact == null, endMillis);
  }

  /// A URI with a dot segment is no SPIFFE ID, and could pass for one below a prefix.
  @Nullable OutsideIdentity ofCertificate(String uri) {
    return uri.contains("/../") ? null : find(file.certificates(), uri, uri, Long.MAX_VALUE);
  }

  @Nullable OutsideIdentity ofVerifiedToken(String token) {
    OutsideIdentity known = token.length() > IssuedToken.LENGTH_MAX ? null : verified.get(digest(token));
    return known == null || clock.wallMillis() >= known.endMillis() ? null : known;
  }

  /// Computes on this thread. If the token needs a new key, the reply comes after the keys have been read again.
  void verify(String text, Reply<OutsideIdentity> reply) {
    OutsideIdentity known = ofVerifiedToken(text);
    if (known != null) {
      reply.complete(known);
      return;
    }
    orRefuse(
        reply,
        () -> {
          IssuedToken token = IssuedToken.parse(text);
          Issuer issuer = issuerOf(token);
          IssuerKeys own = Objects.requireNonNull(keys.get(issuer.keys()));
          Runnable decide = () -> orRefuse(reply, () -> reply.complete(verify(text, token, issuer, own)));
          if (!token.mayNeedOtherKey(own.keys())) {
            decide.run();
          } else if (!own.tryAwaitReading(decide)) {
            throw unavailable(issuer);
          }
        });
  }

  private OutsideIdentity verify(String text, IssuedToken token, Issuer issuer, IssuerKeys own) {
    Map<Bytes, OutsideIdentity> remembered = verified; // before the keys are taken
    if (!own.error().isEmpty() && token.mayNeedOtherKey(own.keys())) {
      throw unavailable(issuer);
    }
    long now = clock.wallMillis();
    OutsideIdentity identity = token.verify(issuer, own.keys(), now);
    if (remembered.size() >= VERIFIED_MAX) {
      remembered.clear();
    }
    remembered.put(digest(text), identity);
    return identity;
  }

  private Issuer issuerOf(IssuedToken token) {
    String named = token.issuer();
    return file.issuers().stream()
        .filter(issuer -> issuer.url().equals(named))
        .findFirst()
        .orElseThrow(() -> IssuedToken.refusal("the token's issuer " + IssuedToken.quoted(named) + " is not known"));
  }

  /// The library throws unchecked exceptions for some malformed tokens, and the caller must get a reply.
  private static void orRefuse(Reply<?> reply, Runnable step) {
    try {
      step.run();
    } catch (EtcdException refusal) {
      reply.refuse(refusal);
    } catch (RuntimeException e) {
      reply.refuse(IssuedToken.refusal("the token is malformed: " + IssuedToken.quoted(e)));
    }
  }

  private static EtcdException unavailable(Issuer issuer) {
    return EtcdException.of(
        GrpcCode.UNAVAILABLE, "etcdserver: the token's key is not known, and the keys of " + issuer.url()
            + " cannot be read now");
  }

  private static Bytes digest(String token) {
    return Bytes.wrap(Digests.sha256().digest(token.getBytes(StandardCharsets.UTF_8)));
  }
}

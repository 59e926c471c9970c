package dev.kvorum.server.identity;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JOSEObjectType;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.source.ImmutableJWKSet;
import com.nimbusds.jose.proc.BadJOSEException;
import com.nimbusds.jose.proc.DefaultJOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JOSEObjectTypeVerifier;
import com.nimbusds.jose.proc.JWSVerificationKeySelector;
import com.nimbusds.jose.proc.SecurityContext;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.JWTParser;
import com.nimbusds.jwt.SignedJWT;
import com.nimbusds.jwt.proc.DefaultJWTProcessor;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.GoQuote;
import dev.kvorum.member.request.OutsideIdentity;
import dev.kvorum.server.config.IdentityFile.Issuer;
import java.text.ParseException;
import java.util.Date;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A JWT of an outside issuer, which is checked as RFC 8725 advises. The token chooses neither its key nor a weak
/// algorithm: headers such as `jku` and `jwk` are ignored.
final class IssuedToken {
  /// Tokens of Kubernetes have about 1 KiB. Those with many groups are larger.
  static final int LENGTH_MAX = 16 << 10;

  private static final Set<JWSAlgorithm> ALGORITHMS =
      Set.of(
          JWSAlgorithm.RS256, JWSAlgorithm.RS384, JWSAlgorithm.RS512, JWSAlgorithm.PS256, JWSAlgorithm.PS384,
          JWSAlgorithm.PS512, JWSAlgorithm.ES256, JWSAlgorithm.ES384, JWSAlgorithm.ES512);

  /// Other types, such as logout tokens, are not for logins. SPIFFE allows `JOSE`.
  private static final JOSEObjectTypeVerifier<SecurityContext> TYPES =
      new DefaultJOSEObjectTypeVerifier<>(
          JOSEObjectType.JWT, JOSEObjectType.JOSE, new JOSEObjectType("at+jwt"),
          new JOSEObjectType("application/at+jwt"), null);

  /// The issuer's clock may be ahead. The expiry has no such leeway.
  private static final long EARLY_MILLIS_MAX = 60_000;

  private static final int QUOTED_LENGTH_MAX = 200;

  private final SignedJWT jwt;
  private final JWTClaimsSet claims;

  private IssuedToken(SignedJWT jwt) throws ParseException {
    this.jwt = jwt;
    this.claims = jwt.getJWTClaimsSet();
  }

  /// @throws EtcdException a [#refusal]
  static IssuedToken parse(String token) {
    if (token.length() > LENGTH_MAX) {
      throw refusal("the token is too large: it has " + token.length() + " characters, and may have " + LENGTH_MAX);
    }
    try {
      if (!(JWTParser.parse(token) instanceof SignedJWT signed)) {
        throw refusal("the token has no signature");
      }
      JWSAlgorithm algorithm = signed.getHeader().getAlgorithm();
      if (!ALGORITHMS.contains(algorithm)) {
        throw refusal("the token's algorithm " + quoted(algorithm) + " is not allowed");
      }
      return new IssuedToken(signed);
    } catch (ParseException e) {
      throw refusal("the token is malformed: " + quoted(e.getMessage()));
    }
  }

  /// Not verified. Empty if the token names none.
  String issuer() {
    return Objects.requireNonNullElse(claims.getIssuer(), "");
  }

  /// Whether other keys of the issuer might help. A token without a key ID can be of any key.
  boolean mayNeedOtherKey(List<JWK> keys) {
    String id = jwt.getHeader().getKeyID();
    return id == null ? !isSignedByOneOf(keys) : keys.stream().noneMatch(key -> id.equals(key.getKeyID()));
  }

  private boolean isSignedByOneOf(List<JWK> keys) {
    try {
      checkSignature(keys);
      return true;
    } catch (BadJOSEException | JOSEException e) {
      return false;
    }
  }

  private void checkSignature(List<JWK> keys) throws BadJOSEException, JOSEException {
    DefaultJWTProcessor<SecurityContext> processor = new DefaultJWTProcessor<>();
    processor.setJWSTypeVerifier(TYPES);
    processor.setJWSKeySelector(new JWSVerificationKeySelector<>(ALGORITHMS, new ImmutableJWKSet<>(new JWKSet(keys))));
    processor.setJWTClaimsSetVerifier(null); // the library reads the system's clock, and allows a late expiry
    processor.process(jwt, null);
  }

  /// @throws EtcdException a [#refusal]
  OutsideIdentity verify(Issuer issuer, List<JWK> keys, long nowMillis) {
    try {
      checkSignature(keys);
    } catch (BadJOSEException | JOSEException e) {
      throw refusal(
          "no key of " + issuer.url() + " verifies the token with the key ID " + quoted(jwt.getHeader().getKeyID())
              + ": " + quoted(e.getMessage()));
    }
    String subject = Objects.requireNonNullElse(claims.getSubject(), "");
    String name = issuer.url() + "#" + subject;
    Date end = claims.getExpirationTime();
    Date start = claims.getNotBeforeTime();
    if (!claims.getAudience().contains(issuer.audience())) {
      throw refusal(name + ": the token's audience is " + quoted(claims.getAudience()) + ", not " + issuer.audience());
    }
    if (end == null || nowMillis >= end.getTime()) {
      throw refusal(name + (end == null ? ": the token has no expiry" : ": the token expired at " + end.toInstant()));
    }
    if (start != null && nowMillis + EARLY_MILLIS_MAX < start.getTime()) {
      throw refusal(name + ": the token is not valid before " + start.toInstant());
    }
    OutsideIdentity identity = MappedIdentities.find(issuer.subjects(), subject, name, end.getTime());
    if (identity == null) {
      throw refusal(name + " is not mapped to a user");
    }
    return identity;
  }

  static EtcdException refusal(String reason) {
    return EtcdException.of(GrpcCode.UNAUTHENTICATED, reason);
  }

  /// For a text that a client has chosen.
  static String quoted(@Nullable Object value) {
    String text = String.valueOf(value);
    return GoQuote.of(text.length() > QUOTED_LENGTH_MAX ? text.substring(0, QUOTED_LENGTH_MAX) + "..." : text);
  }
}

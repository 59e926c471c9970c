package dev.kvorum.node.auth;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.JsonReader;
import dev.kvorum.api.JsonWriter;
import dev.kvorum.member.access.SignedTokens;
import dev.kvorum.state.auth.Identity;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// etcd's signed tokens: JWTs (RFC 7519) with `username`, `revision` and `exp`. All members must have the same keys.
///
/// @param signing null when there is only a verification key
/// @param lifeSeconds counted from the signing
/// @param genuine a cache of verified tokens with their `exp`, because every call has a token and a check takes up to a
///     millisecond
record JwtTokens(
    SignMethod method, @Nullable Key signing, Key verifying, long lifeSeconds, InstantSource clock,
    Map<String, Long> genuine)
    implements SignedTokens {
  private static final Logger LOG = LoggerFactory.getLogger(JwtTokens.class);
  private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();
  private static final int PARTS = 3;
  private static final int GENUINE_MAX = 4096;

  JwtTokens(SignMethod method, @Nullable Key signing, Key verifying, long lifeSeconds, InstantSource clock) {
    this(method, signing, verifying, lifeSeconds, clock, new ConcurrentHashMap<>());
  }

  @Override
  public String sign(Identity who) {
    if (signing == null) {
      throw EtcdException.of(EtcdError.JWT_VERIFY_ONLY);
    }
    JsonWriter header = new JsonWriter().text("alg", method.text()).text("typ", "JWT");
    JsonWriter claims =
        new JsonWriter()
            .signed("exp", clock.instant().getEpochSecond() + lifeSeconds)
            .signed("revision", who.authRevision())
            .text("username", who.user());
    String signed = encoded(header) + "." + encoded(claims);
    try {
      return signed + "." + ENCODER.encodeToString(method.sign(signing, bytes(signed)));
    } catch (GeneralSecurityException e) {
      throw EtcdException.of(GrpcCode.UNKNOWN, "auth: the token cannot be signed: " + e.getMessage());
    }
  }

  private static String encoded(JsonWriter part) {
    return ENCODER.encodeToString(bytes(part.finish()));
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Override
  public @Nullable Identity verify(String token) {
    try {
      return verified(token);
    } catch (IllegalArgumentException | IOException | GeneralSecurityException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to parse a JWT token");
      return null;
    }
  }

  @Override
  public boolean hasOwnClaims(String token) {
    String[] parts = token.split("\\.", -1);
    try {
      return parts.length == PARTS && decoded(parts[1]).keySet().containsAll(List.of("username", "revision"));
    } catch (IllegalArgumentException | IOException e) {
      return false;
    }
  }

  private @Nullable Identity verified(String token) throws GeneralSecurityException, IOException {
    String[] parts = token.split("\\.", -1);
    if (parts.length != PARTS) {
      return refused("token contains an invalid number of segments");
    }
    // the token must not choose its own algorithm
    if (!method.text().equals(text(decoded(parts[0]), "alg"))) {
      return refused("invalid signing method");
    }
    if (!genuine.containsKey(token)) {
      if (!method.verify(verifying, bytes(parts[0] + "." + parts[1]), Base64.getUrlDecoder().decode(parts[2]))) {
        return refused("token signature is invalid");
      }
      remember(token, expirySeconds(decoded(parts[1])));
    }
    return identity(decoded(parts[1]));
  }

  private void remember(String token, long endSeconds) {
    long now = clock.instant().getEpochSecond();
    genuine.values().removeIf(end -> now >= end);
    if (genuine.size() >= GENUINE_MAX) {
      genuine.clear();
    }
    genuine.put(token, endSeconds);
  }

  private @Nullable Identity identity(Map<String, String> claims) throws IOException {
    long now = clock.instant().getEpochSecond();
    if (now >= expirySeconds(claims)) {
      return refused("token is expired");
    }
    if (now < number(claims, "nbf", 0)) {
      return refused("token is not valid yet");
    }
    String user = text(claims, "username");
    long revision = number(claims, "revision", 0);
    return user != null && revision > 0 ? new Identity(user, revision) : refused("it names no user, or no revision");
  }

  /// As in etcd, a token without `exp`, or with the value 0, never expires.
  private static long expirySeconds(Map<String, String> claims) {
    double seconds = Double.parseDouble(claims.getOrDefault("exp", "0"));
    return seconds == 0 ? Long.MAX_VALUE : (long) seconds;
  }

  /// Null if the member is absent or no string.
  private static @Nullable String text(Map<String, String> members, String name) throws IOException {
    String json = members.get(name);
    return json != null && json.startsWith("\"") ? JsonReader.unquote(json) : null;
  }

  /// @throws NumberFormatException if the claim is no number
  private static long number(Map<String, String> claims, String name, long otherwise) {
    String json = claims.get(name);
    return json == null ? otherwise : (long) Double.parseDouble(json);
  }

  /// The members of a header or of the claims, whose names are case-sensitive, with their values as JSON text.
  private static Map<String, String> decoded(String part) throws IOException {
    return JsonReader.rawMembers(new String(Base64.getUrlDecoder().decode(part), StandardCharsets.UTF_8));
  }

  private static @Nullable Identity refused(String why) {
    LOG.atWarn().addKeyValue("error", why).log("failed to parse a JWT token");
    return null;
  }

  /// Without the keys.
  @Override
  public String toString() {
    return "JwtTokens[" + method + "]";
  }
}

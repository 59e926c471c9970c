package dev.kvorum.member.access;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Invariant;
import dev.kvorum.member.request.Reply;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/// How users authenticate.
///
/// @param secrets the source of tokens; must be unpredictable
/// @param signed null for simple tokens, which the members keep in memory
/// @param tokenNanos how long an unused simple token stays valid
/// @param outside null without `--auth-identity-file`
public record Credentials(
    Passwords passwords, RandomGenerator secrets, @Nullable SignedTokens signed, long tokenNanos,
    @Nullable OutsideIdentities outside) {
  private static final RandomGenerator NOBODY_DRAWS =
      () -> {
        throw Invariant.unreachable("a token is drawn where nobody signs in");
      };

  /// For members without logins: everything except passwords works.
  public static final Credentials WITHOUT_PASSWORDS =
      new Credentials(new NoPasswords(), NOBODY_DRAWS, null, TimeUnit.MINUTES.toNanos(5));

  public Credentials(Passwords passwords, RandomGenerator secrets, @Nullable SignedTokens signed, long tokenNanos) {
    this(passwords, secrets, signed, tokenNanos, null);
  }

  /// Whether a token or a password is a JWT that only an outside issuer can have made. A password has at most 72 bytes.
  public boolean isOutsideToken(String text) {
    return outside != null
        && text.length() > Passwords.BYTES_MAX
        && text.startsWith("eyJ") // `{"` in Base64
        && text.indexOf('.') != text.lastIndexOf('.')
        && (signed == null || outside.ofVerifiedToken(text) != null || !signed.hasOwnClaims(text));
  }

  private static final class NoPasswords implements Passwords {
    @Override
    public void hash(String password, Reply<Bytes> reply) {
      refuse(reply);
    }

    @Override
    public void check(String password, Bytes hash, Reply<Boolean> reply) {
      refuse(reply);
    }

    private static void refuse(Reply<?> reply) {
      reply.refuse(EtcdException.of(GrpcCode.UNIMPLEMENTED, "this member was started without passwords"));
    }
  }
}

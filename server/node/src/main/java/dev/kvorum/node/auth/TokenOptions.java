package dev.kvorum.node.auth;

import dev.kvorum.env.GoDuration;
import dev.kvorum.member.access.SignedTokens;
import dev.kvorum.state.auth.Identity;
import java.io.IOException;
import java.text.ParseException;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What `--auth-token` says: a kind of tokens and, after commas, its options.
public final class TokenOptions {
  private static final Logger LOG = LoggerFactory.getLogger(TokenOptions.class);
  private static final Set<String> KNOWN = Set.of("sign-method", "pub-key", "priv-key", "ttl");
  private static final String INVALID = "auth: invalid auth options";
  private static final long LIFE_SECONDS = TimeUnit.MINUTES.toSeconds(5);

  private TokenOptions() {}

  /// The tokens that `text` configures; null for simple tokens.
  ///
  /// @throws IOException with etcd's message, when the token type is unknown or a key cannot be read
  public static @Nullable SignedTokens read(String text, InstantSource clock) throws IOException {
    List<String> words = List.of(text.split(",", -1));
    Map<String, String> options = options(words.subList(1, words.size()));
    return switch (words.getFirst()) {
      case "simple" -> {
        LOG.warn("simple token is not cryptographically signed");
        yield null;
      }
      case "jwt" -> jwt(options, clock);
      case "" -> new NoTokens();
      default -> throw new IOException(INVALID);
    };
  }

  private static Map<String, String> options(List<String> words) throws IOException {
    Map<String, String> options = new LinkedHashMap<>();
    for (String word : words) {
      int equals = word.indexOf('=');
      if (equals < 0 || equals != word.lastIndexOf('=')
          || options.put(word.substring(0, equals), word.substring(equals + 1)) != null) {
        throw new IOException(INVALID);
      }
    }
    return options;
  }

  private static SignedTokens jwt(Map<String, String> options, InstantSource clock) throws IOException {
    SignMethod method = SignMethod.of(options.getOrDefault("sign-method", ""));
    if (method == null) {
      LOG.atError().addKeyValue("error", "auth: invalid auth signature method").log("problem loading JWT options");
      throw new IOException(INVALID);
    }
    List<String> unknown = options.keySet().stream().filter(name -> !KNOWN.contains(name)).toList();
    if (!unknown.isEmpty()) {
      LOG.atWarn().addKeyValue("keys", unknown).log("unknown JWT options");
    }
    long life = lifeSeconds(options.getOrDefault("ttl", ""));
    JwtKeys keys = JwtKeys.read(method, options.getOrDefault("priv-key", ""), options.getOrDefault("pub-key", ""));
    return new JwtTokens(method, keys.signing(), keys.verifying(), life, clock);
  }

  private static long lifeSeconds(String ttl) throws IOException {
    try {
      return ttl.isEmpty() ? LIFE_SECONDS : TimeUnit.NANOSECONDS.toSeconds(GoDuration.parse(ttl));
    } catch (ParseException e) {
      LOG.atError().addKeyValue("error", e.getMessage()).log("problem loading JWT options");
      throw new IOException(INVALID, e);
    }
  }

  /// Where users are known by their certificates alone.
  private static final class NoTokens implements SignedTokens {
    @Override
    public String sign(Identity who) {
      return "";
    }

    @Override
    public @Nullable Identity verify(String token) {
      return null;
    }
  }
}

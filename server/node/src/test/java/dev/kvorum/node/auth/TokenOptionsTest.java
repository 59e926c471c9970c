package dev.kvorum.node.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.JsonReader;
import dev.kvorum.member.access.SignedTokens;
import dev.kvorum.state.auth.Identity;
import dev.kvorum.testing.Tier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// What `--auth-token` asks for, and the tokens that come of it.
class TokenOptionsTest {
  private static final Identity ANN = new Identity("ann", 7);
  private static final Map<String, KeyPair> PAIRS = new TreeMap<>();

  @TempDir Path directory;

  private Path write(String name, String label, byte[] content) throws IOException {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    String pem = "-----BEGIN %s-----\n%s\n-----END %s-----\n".formatted(label, base64, label);
    return Files.writeString(directory.resolve(name), pem);
  }

  /// Making a pair may take a second, and two of each kind will do.
  private static KeyPair pairOf(String algorithm, @Nullable String curve, int number) throws Exception {
    String name = algorithm + curve + number;
    KeyPair known = PAIRS.get(name);
    if (known == null) {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
      if (curve != null) {
        generator.initialize(new ECGenParameterSpec(curve));
      } else if (algorithm.equals("RSA")) {
        generator.initialize(Tier.count(2_048, 3_072));
      }
      known = generator.generateKeyPair();
      PAIRS.put(name, known);
    }
    return known;
  }

  private String pair(String method, String algorithm, @Nullable String curve) throws Exception {
    return pair(method, algorithm, curve, 1);
  }

  /// The options for a pair of keys.
  private String pair(String method, String algorithm, @Nullable String curve, int number) throws Exception {
    KeyPair pair = pairOf(algorithm, curve, number);
    Path signing = write(method + ".key", "PRIVATE KEY", encoded(pair.getPrivate()));
    Path verifying = write(method + ".pub", "PUBLIC KEY", encoded(pair.getPublic()));
    return "jwt,sign-method=%s,priv-key=%s,pub-key=%s".formatted(method, signing, verifying);
  }

  private static byte[] encoded(Key key) {
    return Objects.requireNonNull(key.getEncoded());
  }

  private static @Nullable SignedTokens read(String options) throws IOException {
    return TokenOptions.read(options, InstantSource.system());
  }

  private static SignedTokens tokens(String options) throws IOException {
    return Objects.requireNonNull(read(options));
  }

  @ParameterizedTest
  @CsvSource({
    "RS256,RSA,", "RS384,RSA,", "RS512,RSA,", "PS256,RSA,", "PS384,RSA,", "PS512,RSA,",
    "ES256,EC,secp256r1", "ES384,EC,secp384r1", "ES512,EC,secp521r1", "EdDSA,Ed25519,"
  })
  void everyMethodSignsWhatItsPublicKeyVerifies(String method, String algorithm, @Nullable String curve)
      throws Exception {
    String both = pair(method, algorithm, curve);
    String token = tokens(both).sign(ANN);
    String publicAlone = both.replaceFirst(",priv-key=[^,]*", "");
    assertThat(tokens(publicAlone).verify(token)).isEqualTo(ANN);
    assertThat(tokens(publicAlone).verify(token.substring(0, token.length() - 8) + "AAAAAAAA")).isNull();
    assertThatThrownBy(() -> tokens(publicAlone).sign(ANN))
        .hasMessage("auth: token signing attempted with verify-only key");
    assertThat(tokens(pair(method, algorithm, curve, 2)).verify(token)).as("by another key").isNull();
  }

  @Test
  void aSecretMaySignToo() throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), "short");
    for (String method : new String[] {"HS256", "HS384", "HS512"}) {
      SignedTokens tokens = tokens("jwt,sign-method=" + method + ",priv-key=" + secret + ",ttl=1h");
      assertThat(tokens.verify(tokens.sign(ANN))).isEqualTo(ANN);
    }
  }

  @Test
  void aTokenEndsByTheGivenClockAndThenLeavesTheCache() throws Exception {
    String options = "jwt,sign-method=HS256,ttl=1h,priv-key=" + Files.writeString(directory.resolve("secret"), "short");
    AtomicLong seconds = new AtomicLong();
    JwtTokens tokens =
        (JwtTokens) Objects.requireNonNull(TokenOptions.read(options, () -> Instant.ofEpochSecond(seconds.get())));
    String old = tokens.sign(ANN);
    seconds.set(3_599);
    assertThat(tokens.verify(old)).isEqualTo(ANN);
    seconds.set(3_600);
    assertThat(tokens.verify(old)).isNull();

    String fresh = tokens.sign(ANN);

    assertThat(tokens.verify(fresh)).isEqualTo(ANN);
    assertThat(tokens.genuine()).containsOnlyKeys(fresh);
  }

  /// An attacker that could choose the algorithm would have the token checked with the public key as a secret, or not
  /// at all.
  @Test
  void aTokenDoesNotChooseHowItIsChecked() throws Exception {
    SignedTokens tokens = tokens(pair("RS256", "RSA", null));
    String[] parts = tokens.sign(ANN).split("\\.");
    for (String header : new String[] {"{\"alg\":\"none\"}", "{\"alg\":\"HS256\"}", "{}", "[]", "nonsense", ""}) {
      assertThat(tokens.verify(encode(header) + "." + parts[1] + "." + parts[2])).as(header).isNull();
      assertThat(tokens.verify(encode(header) + "." + parts[1] + ".")).as(header).isNull();
    }
  }

  private static String encode(String text) {
    return Base64.getUrlEncoder().withoutPadding().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }

  /// Two of these once panicked etcd (15676).
  @ParameterizedTest
  @ValueSource(strings = {
    "{}", "{\"username\":\"ann\"}", "{\"revision\":7}", "{\"username\":7,\"revision\":7}",
    "{\"username\":\"ann\",\"revision\":\"x\"}", "{\"username\":\"ann\",\"revision\":7,\"exp\":1}",
    "{\"username\":\"ann\",\"revision\":7,\"nbf\":99999999999}", "null", "7",
    "{\"username\":\"ann\",\"revision\":7,\"exp\":null}", "{\"Username\":\"ann\",\"revision\":7}"
  })
  void signedNonsenseIsNobody(String claims) throws Exception {
    assertThat(verifySigned(claims)).isNull();
  }

  @Test
  void anExpiryOfZeroIsNoExpiry() throws Exception {
    assertThat(verifySigned("{\"username\":\"ann\",\"revision\":7,\"exp\":0}")).isEqualTo(ANN);
    assertThat(verifySigned("{\"username\":\"ann\",\"revision\":7,\"exp\":0.5}")).isNull();
  }

  private @Nullable Identity verifySigned(String claims) throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), "secret");
    JwtKeys keys = JwtKeys.read(SignMethod.HS256, secret.toString(), "");
    String text = encode("{\"alg\":\"HS256\"}") + "." + encode(claims);
    String token = text + "." + signature(keys, text);
    return tokens("jwt,sign-method=HS256,priv-key=" + secret).verify(token);
  }

  private static String signature(JwtKeys keys, String text) throws GeneralSecurityException {
    byte[] signed = SignMethod.HS256.sign(keys.verifying(), text.getBytes(StandardCharsets.UTF_8));
    return Base64.getUrlEncoder().withoutPadding().encodeToString(signed);
  }

  @Test
  void aTokenLivesAsLongAsIsSaidAndFiveMinutesIfNothingIs() throws Exception {
    Path secret = Files.writeString(directory.resolve("secret"), "secret");
    long now = Instant.now().getEpochSecond();
    long usual = end(tokens("jwt,sign-method=HS256,priv-key=" + secret).sign(ANN));
    long anHour = end(tokens("jwt,sign-method=HS256,ttl=1h,priv-key=" + secret).sign(ANN));
    long after = Instant.now().getEpochSecond();
    assertThat(usual).isBetween(now + 300, after + 300);
    assertThat(anHour).isBetween(now + 3600, after + 3600);
  }

  private static long end(String token) throws IOException {
    String claims = new String(Base64.getUrlDecoder().decode(token.split("\\.")[1]), StandardCharsets.UTF_8);
    return JsonReader.signed(JsonReader.object(claims), "exp");
  }

  @ParameterizedTest
  @CsvSource(delimiter = '|', value = {
    "other | auth: invalid auth options",
    "jwt | auth: invalid auth options",
    "jwt,sign-method=RS255 | auth: invalid auth options",
    "jwt,sign-method | auth: invalid auth options",
    "jwt,sign-method=RS256,sign-method=RS256 | auth: invalid auth options",
    "jwt,sign-method=RS256,ttl=1 | auth: invalid auth options",
    "jwt,sign-method=RS256 | auth: missing key data",
    "jwt,sign-method=HS256 | auth: missing key data",
  })
  void whatCannotBeIsSaidAtTheStart(String options, String why) {
    assertThatThrownBy(() -> read(options)).isInstanceOf(IOException.class).hasMessage(why);
  }

  @Test
  void keysThatDoNotBelongTogetherAreRefused() throws Exception {
    String one = pair("ES256", "EC", "secp256r1");
    String publicOfOne = one.substring(one.indexOf(",pub-key="));
    Files.copy(directory.resolve("ES256.pub"), directory.resolve("old.pub"));
    String other = pair("ES256", "EC", "secp256r1", 2);
    assertThatThrownBy(() -> read(other.replace(publicOfOne, ",pub-key=" + directory.resolve("old.pub"))))
        .hasMessage("auth: public and private keys don't match");
  }

  @Test
  void simpleTokensAreRememberedAndNoneAreNone() throws Exception {
    assertThat(read("simple")).isNull();
    assertThat(tokens("").verify("anything")).isNull();
  }
}

package dev.kvorum.server.config;

import static dev.kvorum.server.config.StrictYaml.error;
import static dev.kvorum.server.config.StrictYaml.requireKnown;

import dev.kvorum.env.GoQuote;
import dev.kvorum.server.config.YamlNode.Field;
import dev.kvorum.server.config.YamlNode.Mapping;
import dev.kvorum.server.config.YamlNode.Scalar;
import dev.kvorum.server.config.YamlNode.Sequence;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The file of `--auth-identity-file`, which `docs/operating/identities.md` describes.
///
/// @param certificates the mappings of URIs
public record IdentityFile(Mappings certificates, List<Issuer> issuers) {
  private static final List<String> ISSUER_KEYS =
      List.of("issuer", "audience", "keys-file", "keys-url", "keys-ca-file", "keys-token-file", "subjects");

  /// A prefix that ended inside a word would also match `shop-test` beside `shop`.
  private static final String SEPARATORS = "/:|";

  /// @param url the claim `iss` of its tokens
  public record Issuer(String url, String audience, KeySource keys, Mappings subjects) {}

  /// Where an issuer's public keys are, as a JSON Web Key Set.
  public sealed interface KeySource {}

  public record KeysFile(Path file) implements KeySource {}

  /// @param caFile null for the system's CAs
  /// @param tokenFile has a bearer token for the request; null for none
  public record KeysUrl(URI url, @Nullable Path caFile, @Nullable Path tokenFile) implements KeySource {}

  /// Users by whole names and by prefixes.
  public record Mappings(Map<String, String> byName, Map<String, String> byPrefix) {
    /// The user of the longest prefix of `name`, or null.
    public @Nullable String userByPrefix(String name) {
      for (int end = name.length(); end > 0; end--) {
        String user = SEPARATORS.indexOf(name.charAt(end - 1)) < 0 ? null : byPrefix.get(name.substring(0, end));
        if (user != null) {
          return user;
        }
      }
      return null;
    }
  }

  /// @throws ValueException with the file, the line and the remedy
  public static IdentityFile read(String name) throws ValueException {
    return new Reader(name).read();
  }

  /// Reads a file repeatedly, and parses it if it has changed. One thread at a time.
  public static final class Reader {
    private final Path file;
    private String lastText = "";
    private @Nullable IdentityFile last;

    /// @throws ValueException when no file can have that name
    public Reader(String name) throws ValueException {
      this.file = GoPath.of(name);
    }

    /// @throws ValueException with the file, the line and the remedy
    public IdentityFile read() throws ValueException {
      return StrictYaml.read("identity file", file, this::parseIfChanged);
    }

    private IdentityFile parseIfChanged(String text) throws ValueException {
      if (last == null || !text.equals(lastText)) {
        last = parse(text, file.toAbsolutePath());
        lastText = text;
      }
      return last;
    }
  }

  /// @param file beside which relative paths begin
  static IdentityFile parse(String text, Path file) throws ValueException {
    YamlNode root = StrictYaml.document(text, "item");
    if (!(root instanceof Mapping top) || top.fields().isEmpty()) {
      throw error(
          root == null ? 1 : root.line(), root == null ? "the file is empty" : "expected issuers or certificates",
          "write \"issuers: []\" for no identities");
    }
    requireKnown(top, List.of("issuers", "certificates"));
    List<Issuer> issuers = new ArrayList<>();
    for (Mapping item : items(top, "issuers", ISSUER_KEYS)) {
      Issuer issuer =
          new Issuer(text(item, "issuer"), text(item, "audience"), keySource(item, file), mappings(item, "subjects"));
      if (issuers.stream().anyMatch(earlier -> earlier.url().equals(issuer.url()))) {
        throw error(item.line(), "the issuer " + GoQuote.of(issuer.url()) + " is given twice", "");
      }
      issuers.add(issuer);
    }
    return new IdentityFile(mappings(top, "certificates"), List.copyOf(issuers));
  }

  private static KeySource keySource(Mapping issuer, Path file) throws ValueException {
    Path keys = path(issuer, "keys-file", file);
    Path authorities = path(issuer, "keys-ca-file", file);
    Path token = path(issuer, "keys-token-file", file);
    if (issuer.fields().containsKey("keys-url") == (keys != null)) {
      throw error(issuer.line(), "an issuer needs either keys-url or keys-file", "");
    }
    if (keys != null && (authorities != null || token != null)) {
      throw error(issuer.line(), "keys-ca-file and keys-token-file need keys-url", "");
    }
    return keys != null ? new KeysFile(keys) : new KeysUrl(url(issuer), authorities, token);
  }

  /// Without TLS, an attacker on the network could replace the keys and log in as any mapped user.
  private static URI url(Mapping issuer) throws ValueException {
    String hint = "write an https URL without a login; http is for localhost only";
    try {
      URI url = new URI(text(issuer, "keys-url"));
      String host = Objects.requireNonNullElse(url.getHost(), "");
      boolean isLocal = List.of("localhost", "127.0.0.1", "[::1]").contains(host);
      if (!host.isEmpty() && url.getUserInfo() == null
          && ("https".equals(url.getScheme()) || (isLocal && "http".equals(url.getScheme())))) {
        return url;
      }
      throw error(issuer.line(), "the issuer's keys-url is not valid", hint);
    } catch (URISyntaxException e) {
      throw error(issuer.line(), "the issuer's keys-url is not valid: " + e.getReason(), hint);
    }
  }

  private static Mappings mappings(Mapping parent, String key) throws ValueException {
    Map<String, String> byName = new HashMap<>();
    Map<String, String> byPrefix = new HashMap<>();
    for (Mapping item : items(parent, key, List.of("name", "prefix", "user"))) {
      boolean isPrefix = item.fields().containsKey("prefix");
      if (isPrefix == item.fields().containsKey("name")) {
        throw error(item.line(), "a mapping needs either name or prefix", "begin each mapping with \"- \"");
      }
      String name = text(item, isPrefix ? "prefix" : "name");
      String user = text(item, "user");
      if (isPrefix && SEPARATORS.indexOf(name.charAt(name.length() - 1)) < 0) {
        throw error(item.line(), "the prefix " + GoQuote.of(name) + " ends inside a word", "end it with /, : or |");
      }
      if (isPrefix && user.equals("root")) {
        throw error(item.line(), "a prefix cannot map to root", "list each name instead");
      }
      if ((isPrefix ? byPrefix : byName).put(name, user) != null) {
        throw error(item.line(), GoQuote.of(name) + " is mapped twice", "");
      }
    }
    return new Mappings(Map.copyOf(byName), Map.copyOf(byPrefix));
  }

  /// None if the key is absent.
  private static List<Mapping> items(Mapping parent, String key, List<String> known) throws ValueException {
    Field field = parent.fields().get(key);
    if (field == null) {
      return List.of();
    }
    if (!(field.value() instanceof Sequence list)) {
      throw error(field.line(), key + " is not a list", "begin each item with \"- \", or write []");
    }
    List<Mapping> items = new ArrayList<>();
    for (YamlNode node : list.items()) {
      if (!(node instanceof Mapping item)) {
        throw error(node.line(), "expected " + String.join(", ", known), "");
      }
      requireKnown(item, known);
      items.add(item);
    }
    return items;
  }

  /// Null if the key is absent.
  private static @Nullable Path path(Mapping item, String key, Path file) throws ValueException {
    return item.fields().containsKey(key) ? file.resolveSibling(GoPath.of(text(item, key))) : null;
  }

  private static String text(Mapping item, String key) throws ValueException {
    Field field = item.fields().get(key);
    if (field == null) {
      throw error(item.line(), key + " is missing", "");
    }
    if (!(field.value() instanceof Scalar word) || YamlWords.isNull(word) || word.text().isEmpty()) {
      throw error(field.line(), key + " needs one value", "put a value that ends with a colon in quotes");
    }
    return word.text();
  }
}

package dev.kvorum.spring;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.LiveConfig;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;
import org.springframework.core.env.Environment;

/// A prefix or a document key that `spring.config.import` names, or its variant for a profile.
final class ImportLocation extends ConfigDataResource {
  static final String SCHEME = "etcd:";

  private static final Pattern SYNTAX =
      Pattern.compile("(?!//)(?<stem>.*)(?:(?<suffix>/|\\.ya?ml|\\.properties)|\\[(?<hint>\\.ya?ml|\\.properties)])");

  private final ConfigDataLocation declared;
  private final @Nullable String profile;
  private final String key;

  /// A file extension, or a slash for a prefix.
  private final String format;

  /// @param profile null for the declared location itself
  ImportLocation(ConfigDataLocation declared, @Nullable String profile) {
    Matcher parts = SYNTAX.matcher(declared.getNonPrefixedValue(SCHEME));
    if (!declared.hasPrefix(SCHEME) || !parts.matches()) {
      throw new IllegalArgumentException(
          "cannot import '" + declared + "': name a prefix (etcd:config/app/) or a document (etcd:config/app.yaml,"
              + " etcd:config/app.properties, etcd:config/app[.yaml]). Hosts belong in etcd.endpoints.");
    }
    String suffix = Objects.requireNonNullElse(parts.group("suffix"), "");
    this.declared = declared;
    this.profile = profile;
    this.key = parts.group("stem") + (profile == null ? "" : "-" + profile) + suffix;
    this.format = suffix.isEmpty() ? parts.group("hint") : suffix;
  }

  ConfigDataLocation declared() {
    return declared;
  }

  @Nullable String profile() {
    return profile;
  }

  /// Reads and watches the properties. The value is empty while the location has no key.
  LiveConfig<Optional<Map<String, Object>>> open(Etcd etcd, Environment environment) {
    PropertyParser parser = new PropertyParser(toString(), environment);
    if (format.equals("/")) {
      return LiveConfig.open(
          etcd, key, values -> Optional.of(values.asMap()).filter(keys -> !keys.isEmpty()).map(parser::parseKeys));
    }
    return LiveConfig.ofKey(
        etcd,
        key,
        text -> Optional.of(format.equals(".properties") ? parser.parseProperties(text) : parser.parseYaml(text)),
        Optional.empty());
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ImportLocation location && key.equals(location.key);
  }

  @Override
  public int hashCode() {
    return key.hashCode();
  }

  @Override
  public String toString() {
    return SCHEME + key;
  }
}

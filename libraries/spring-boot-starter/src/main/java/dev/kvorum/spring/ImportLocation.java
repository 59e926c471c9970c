package dev.kvorum.spring;

import dev.kvorum.spring.EtcdProperties.Format;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataResource;

/// A prefix or a document key that `spring.config.import` names, or its variant for a profile.
final class ImportLocation extends ConfigDataResource {
  static final String SCHEME = "etcd:";

  private static final Pattern SYNTAX =
      Pattern.compile("(?!//)(?<stem>.*)(?:(?<suffix>/|\\.ya?ml|\\.properties)|\\[(?<hint>\\.ya?ml|\\.properties)])");

  private final ConfigDataLocation declared;
  private final @Nullable String profile;
  private final String stem;

  /// A file extension, a slash for a prefix, or nothing.
  private final String suffix;
  private final boolean isProperties;

  /// @param profile null for the declared location itself
  ImportLocation(ConfigDataLocation declared, @Nullable String profile) {
    Matcher parts = SYNTAX.matcher(declared.getNonPrefixedValue(SCHEME));
    if (!declared.hasPrefix(SCHEME) || !parts.matches()) {
      throw new IllegalArgumentException(
          "cannot import '" + declared + "': name a prefix (etcd:config/app/) or a document (etcd:config/app.yaml,"
              + " etcd:config/app.properties, etcd:config/app[.yaml]). Hosts belong in etcd.endpoints.");
    }
    this.declared = declared;
    this.profile = profile;
    this.stem = parts.group("stem");
    this.suffix = Objects.requireNonNullElse(parts.group("suffix"), "");
    this.isProperties = (suffix.isEmpty() ? parts.group("hint") : suffix).equals(".properties");
  }

  ConfigDataLocation declared() {
    return declared;
  }

  @Nullable String profile() {
    return profile;
  }

  Import resolve(EtcdProperties.Config config) {
    String key = key(config.profileSeparator());
    if (suffix.equals("/")) {
      return new Import(this, config.format() == Format.KEY_VALUE ? key : key + config.dataKey(), config.format());
    }
    return new Import(this, key, isProperties ? Format.PROPERTIES : Format.YAML);
  }

  private String key(String profileSeparator) {
    return stem + (profile == null ? "" : profileSeparator + profile) + suffix;
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof ImportLocation location && toString().equals(location.toString());
  }

  @Override
  public int hashCode() {
    return toString().hashCode();
  }

  @Override
  public String toString() {
    return SCHEME + key("-");
  }
}

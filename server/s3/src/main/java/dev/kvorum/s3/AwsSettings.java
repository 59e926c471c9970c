package dev.kvorum.s3;

import dev.kvorum.api.tls.SecretFiles;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.store.StoreUrl;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.text.ParseException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import software.amazon.awssdk.profiles.ProfileFile;

/// The `AWS_*` variables and the selected profile. The SDK's own look-ups are not used: they ignore `AWS_CA_BUNDLE`
/// and `AWS_DEFAULT_REGION`, and ask the instance metadata service for a region.
record AwsSettings(Map<String, String> variables, ProfileFile profiles) {
  static AwsSettings read(Map<String, String> variables) {
    ProfileFile.Aggregator files = ProfileFile.aggregator();
    file(variables, "AWS_SHARED_CREDENTIALS_FILE", "credentials")
        .ifPresent(path -> files.addFile(parse(path, ProfileFile.Type.CREDENTIALS)));
    file(variables, "AWS_CONFIG_FILE", "config")
        .ifPresent(path -> files.addFile(parse(path, ProfileFile.Type.CONFIGURATION)));
    return new AwsSettings(variables, files.build());
  }

  /// A service often may not read its home directory. That is no error.
  private static Optional<Path> file(Map<String, String> variables, String variable, String name) {
    String given = variables.getOrDefault(variable, "");
    String home = variables.getOrDefault("HOME", System.getProperty("user.home"));
    return given.isEmpty()
        ? Optional.of(Path.of(home, ".aws", name)).filter(Files::isReadable)
        : Optional.of(Path.of(given.startsWith("~/") ? home + given.substring(1) : given))
            .filter(path -> !Files.notExists(path));
  }

  private static ProfileFile parse(Path path, ProfileFile.Type type) {
    try (InputStream in = SecretFiles.open(path)) {
      return ProfileFile.builder().content(in).type(type).build();
    } catch (IOException e) {
      throw new SettingsException(path + ": " + FailureReason.of(e));
    } catch (RuntimeException e) {
      throw new SettingsException(path + ": " + e.getMessage());
    }
  }

  /// Strips the line end that a Kubernetes secret often has. An empty variable counts as not set.
  Optional<String> variable(String name) {
    return Optional.ofNullable(variables.get(name)).map(String::strip).filter(value -> !value.isEmpty());
  }

  boolean isTrue(String name) {
    return variable(name).map(Boolean::parseBoolean).orElse(false);
  }

  String profileName() {
    return variable("AWS_PROFILE").orElse("default");
  }

  Optional<String> property(String name) {
    return profiles.profile(profileName()).flatMap(profile -> profile.property(name));
  }

  String region() {
    return variable("AWS_REGION")
        .or(() -> variable("AWS_DEFAULT_REGION"))
        .or(() -> property("region"))
        .orElse("us-east-1");
  }

  Optional<Path> caBundle() {
    return variable("AWS_CA_BUNDLE").or(() -> property("ca_bundle")).map(Path::of);
  }

  /// @param service `s3` or `sts`
  /// @return empty for Amazon's endpoint
  Optional<URI> endpoint(String service) {
    if (isTrue("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS")) {
      return Optional.empty();
    }
    for (String name : List.of("AWS_ENDPOINT_URL_" + service.toUpperCase(Locale.ROOT), "AWS_ENDPOINT_URL")) {
      if (variable(name).isPresent()) {
        return variable(name).map(text -> parseEndpoint(name, text));
      }
    }
    return property("services")
        .flatMap(name -> profiles.getSection("services", name))
        .flatMap(section -> section.property(service + ".endpoint_url"))
        .or(() -> property("endpoint_url"))
        .map(text -> parseEndpoint("endpoint_url of the AWS profile " + profileName(), text));
  }

  private static URI parseEndpoint(String source, String text) {
    try {
      return StoreUrl.Bucket.parseEndpoint(source, text);
    } catch (ParseException e) {
      throw new SettingsException(String.valueOf(e.getMessage()));
    }
  }

  /// The variables hold secrets.
  @Override
  public String toString() {
    return "AWS profile " + profileName();
  }
}

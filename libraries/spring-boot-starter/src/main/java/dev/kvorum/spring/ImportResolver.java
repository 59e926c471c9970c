package dev.kvorum.spring;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.config.ConfigData;
import org.springframework.boot.context.config.ConfigDataLoader;
import org.springframework.boot.context.config.ConfigDataLoaderContext;
import org.springframework.boot.context.config.ConfigDataLocation;
import org.springframework.boot.context.config.ConfigDataLocationResolver;
import org.springframework.boot.context.config.ConfigDataLocationResolverContext;
import org.springframework.boot.context.config.Profiles;

/// Gives each `etcd:` import an [ImportMarker]. [ImportReader] reads etcd later. At this point, Spring Boot has not yet
/// loaded `application-PROFILE.yaml` or the other imports, which can contain the endpoints and the password.
final class ImportResolver implements ConfigDataLocationResolver<ImportLocation>, ConfigDataLoader<ImportLocation> {
  @Override
  public boolean isResolvable(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return location.hasPrefix(ImportLocation.SCHEME);
  }

  @Override
  public List<ImportLocation> resolve(ConfigDataLocationResolverContext context, ConfigDataLocation location) {
    return variants(location, null).toList();
  }

  @Override
  public List<ImportLocation> resolveProfileSpecific(
      ConfigDataLocationResolverContext context, ConfigDataLocation location, Profiles profiles) {
    return profiles.getAccepted().stream().flatMap(profile -> variants(location, profile)).toList();
  }

  @Override
  public ConfigData load(ConfigDataLoaderContext context, ImportLocation location) {
    List<ImportMarker> marker = List.of(new ImportMarker(location));
    return location.profile() == null
        ? new ConfigData(marker)
        : new ConfigData(marker, ConfigData.Option.PROFILE_SPECIFIC);
  }

  private static Stream<ImportLocation> variants(ConfigDataLocation group, @Nullable String profile) {
    return Stream.of(group.split()).map(location -> new ImportLocation(location, profile));
  }
}

package dev.kvorum.spring;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.recipes.LiveConfig;
import java.util.Map;
import java.util.Optional;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.DeferredLog;
import org.springframework.context.ApplicationListener;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/// Reads the imports at the start: after the configuration files, and before Spring Boot configures the logging. The
/// client is closed at once, so a failed start leaves nothing open.
final class ImportReader implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
  @Override
  public int getOrder() {
    return LoggingApplicationListener.DEFAULT_ORDER - 5;
  }

  @Override
  public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
    if (ImportedProperties.in(event.getEnvironment()).isEmpty()) {
      return;
    }
    DeferredLog log = new DeferredLog();
    event.getSpringApplication().addInitializers(context -> log.replayTo(ImportReader.class));
    ClientFactory clients = ClientFactory.of(event.getEnvironment());
    try (Etcd etcd = clients.connect()) {
      readAll(etcd, clients, event.getEnvironment(), log);
    }
  }

  private static void readAll(Etcd etcd, ClientFactory clients, ConfigurableEnvironment environment, DeferredLog log) {
    boolean areAllOptional = "ignore".equalsIgnoreCase(environment.getProperty("spring.config.on-not-found"));
    boolean isUnreachable = false;
    for (ImportedProperties source : ImportedProperties.in(environment)) {
      ImportLocation location = source.location();
      boolean isOptional = areAllOptional || location.declared().isOptional();
      Map<String, Object> properties = Map.of();
      try {
        if (!(isUnreachable && isOptional)) {
          properties = read(etcd, location, environment, isOptional);
        }
      } catch (RequestException e) {
        if (location.profile() != null && e.code() == GrpcCode.PERMISSION_DENIED) {
          if (!"default".equals(location.profile())) {
            log.warn("Skipping " + location + ", because the user may not read it");
          }
          environment.getPropertySources().remove(source.getName());
          continue;
        }
        isUnreachable = e.code() == GrpcCode.UNAVAILABLE || e.code() == GrpcCode.DEADLINE_EXCEEDED;
        String message =
            "Cannot import " + location.declared() + " from " + clients.settings().endpoints() + ": " + e.getMessage();
        if (!(isUnreachable && isOptional)) {
          throw new IllegalStateException(message, e);
        }
        log.warn(message + ". The application starts without these properties.");
      }
      environment.getPropertySources().replace(source.getName(), new ImportedProperties(location, clients, properties));
    }
  }

  private static Map<String, Object> read(
      Etcd etcd, ImportLocation location, Environment environment, boolean isOptional) {
    try (LiveConfig<Optional<Map<String, Object>>> config = location.open(etcd, environment)) {
      Optional<Map<String, Object>> properties = config.get();
      if (properties.isEmpty() && !isOptional && location.profile() == null) {
        throw new ConfigDataLocationNotFoundException(location.declared());
      }
      return properties.orElse(Map.of());
    }
  }
}

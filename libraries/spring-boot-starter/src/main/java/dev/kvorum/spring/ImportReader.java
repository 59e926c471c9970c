package dev.kvorum.spring;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import java.util.List;
import java.util.function.Consumer;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.context.config.ConfigDataLocationNotFoundException;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.DeferredLog;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.env.ConfigurableEnvironment;

/// Reads the imports at the start: after the configuration files, and before Spring Boot configures the logging. The
/// client is closed at once, so a failed start leaves nothing open.
final class ImportReader implements ApplicationListener<ApplicationEnvironmentPreparedEvent>, Ordered {
  /// Set by [EmbeddedEtcd], whose server starts later, and which then reads the imports.
  static final String DEFERRED = "dev.kvorum.spring.imports-deferred";

  private static final String BEAN = "etcdImports";

  @Override
  public int getOrder() {
    return LoggingApplicationListener.DEFAULT_ORDER - 5;
  }

  @Override
  public void onApplicationEvent(ApplicationEnvironmentPreparedEvent event) {
    ConfigurableEnvironment environment = event.getEnvironment();
    if (hasImports(environment) && !environment.containsProperty(DEFERRED)) {
      DeferredLog log = new DeferredLog();
      Imports imports = read(environment, ClientFactory.of(environment), log::warn);
      event.getSpringApplication().addInitializers(context -> {
        log.replayTo(ImportReader.class);
        context.getBeanFactory().registerSingleton(BEAN, imports);
      });
    }
  }

  static void readDeferred(ConfigurableApplicationContext context, EtcdConnectionDetails details) {
    ConfigurableEnvironment environment = context.getEnvironment();
    if (hasImports(environment)) {
      ClientFactory clients = ClientFactory.of(EtcdProperties.of(environment), details);
      Imports imports = read(environment, clients, LogFactory.getLog(ImportReader.class)::warn);
      context.getBeanFactory().registerSingleton(BEAN, imports);
    }
  }

  static boolean hasImports(ConfigurableEnvironment environment) {
    return !ImportMarker.locationsIn(environment).isEmpty() && EtcdEnabled.in(environment);
  }

  private static Imports read(ConfigurableEnvironment environment, ClientFactory clients, Consumer<String> warnings) {
    EtcdProperties.Config config = EtcdProperties.of(environment).config();
    List<Import> all = ImportMarker.locationsIn(environment).stream().map(each -> each.resolve(config)).toList();
    boolean areAllOptional = "ignore".equalsIgnoreCase(environment.getProperty("spring.config.on-not-found"));
    List<Import> required =
        all.stream()
            .filter(each -> !areAllOptional && !each.location().declared().isOptional())
            .filter(each -> each.location().profile() == null)
            .toList();
    Imports imports = new Imports(clients, all, environment);
    try (Etcd etcd = imports.connect()) {
      Imports.Reading reading = imports.read(etcd, warnings);
      for (Import imported : required) {
        if (reading.keys().getOrDefault(imported, List.of()).isEmpty()) {
          throw new ConfigDataLocationNotFoundException(imported.location().declared());
        }
      }
      imports.apply(reading, environment);
    } catch (RequestException e) {
      String message = imports.failureText((required.isEmpty() ? all : required).get(0), e);
      boolean isUnreachable = e.code() == GrpcCode.UNAVAILABLE || e.code() == GrpcCode.DEADLINE_EXCEEDED;
      if (!isUnreachable || !required.isEmpty()) {
        throw new IllegalStateException(message, e);
      }
      warnings.accept(message + ". The application starts without the properties from etcd.");
    }
    if (!imports.invalid().isEmpty()) {
      throw imports.invalid().get(0);
    }
    return imports;
  }
}

package dev.kvorum.spring;

import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.event.ApplicationContextInitializedEvent;
import org.springframework.boot.context.event.ApplicationEnvironmentPreparedEvent;
import org.springframework.boot.context.logging.LoggingApplicationListener;
import org.springframework.boot.logging.DeferredLog;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.SmartApplicationListener;
import org.springframework.core.env.ConfigurableEnvironment;

/// Reads the imports at the start: after the configuration files, and before Spring Boot configures the logging. The
/// client is closed at once, so a failed start leaves nothing open.
///
/// Spring Cloud's restart runs the same application again, with this listener and the same environment.
final class ImportReader implements SmartApplicationListener {
  /// Set by [EmbeddedEtcd], whose server starts later, and which then reads the imports.
  static final String DEFERRED = "dev.kvorum.spring.imports-deferred";

  private static final String BEAN = "etcdImports";

  private final DeferredLog log = new DeferredLog();
  /// Until the context exists.
  private @Nullable Imports unregistered;

  @Override
  public int getOrder() {
    return LoggingApplicationListener.DEFAULT_ORDER - 5;
  }

  @Override
  public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
    return type == ApplicationEnvironmentPreparedEvent.class || type == ApplicationContextInitializedEvent.class;
  }

  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (event instanceof ApplicationEnvironmentPreparedEvent prepared) {
      ConfigurableEnvironment environment = prepared.getEnvironment();
      ImportedProperties.removeFrom(environment);
      boolean isDue = hasImports(environment) && !environment.containsProperty(DEFERRED);
      unregistered = isDue ? new FirstRead(environment, ClientFactory.of(environment), log::warn).run() : null;
    } else if (event instanceof ApplicationContextInitializedEvent initialized && unregistered != null) {
      log.replayTo(ImportReader.class);
      initialized.getApplicationContext().getBeanFactory().registerSingleton(BEAN, unregistered);
      unregistered = null;
    }
  }

  static void readDeferred(ConfigurableApplicationContext context, EtcdConnectionDetails details) {
    ConfigurableEnvironment environment = context.getEnvironment();
    if (hasImports(environment)) {
      ClientFactory clients = ClientFactory.of(EtcdProperties.of(environment), details);
      Imports imports = new FirstRead(environment, clients, LogFactory.getLog(ImportReader.class)::warn).run();
      context.getBeanFactory().registerSingleton(BEAN, imports);
    }
  }

  static boolean hasImports(ConfigurableEnvironment environment) {
    return !ImportMarker.locationsIn(environment).isEmpty() && EtcdEnabled.in(environment);
  }
}

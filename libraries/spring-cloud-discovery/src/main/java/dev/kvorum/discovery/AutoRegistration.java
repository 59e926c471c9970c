package dev.kvorum.discovery;

import dev.kvorum.client.RequestException;
import dev.kvorum.client.Scheduler;
import dev.kvorum.spring.EtcdPropertiesChangedEvent;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.cloud.client.discovery.event.InstancePreRegisteredEvent;
import org.springframework.cloud.client.discovery.event.InstanceRegisteredEvent;
import org.springframework.cloud.client.serviceregistry.AutoServiceRegistration;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.context.event.SmartApplicationListener;

/// Keeps the application registered while it is ready for traffic. At the shutdown, it deregisters before anything
/// else stops, and then gives the callers time to learn of that.
final class AutoRegistration implements AutoServiceRegistration, SmartApplicationListener, SmartLifecycle {
  private static final Log LOG = LogFactory.getLog(AutoRegistration.class);

  private final ApplicationContext context;
  private final Scheduler scheduler;
  private final EtcdServiceRegistry registry;
  private final ApplicationRegistration registration;
  private final DiscoveryProperties properties;
  private final boolean startsInOutage;
  private volatile boolean isReady;
  private volatile boolean isRunning;
  private volatile boolean wasRegistered;

  AutoRegistration(
      ApplicationContext context,
      Scheduler scheduler,
      EtcdServiceRegistry registry,
      ApplicationRegistration registration,
      DiscoveryProperties properties,
      boolean startsInOutage) {
    this.context = context;
    this.scheduler = scheduler;
    this.registry = registry;
    this.registration = registration;
    this.properties = properties;
    this.startsInOutage = startsInOutage;
  }

  @Override
  public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
    return Stream.of(
            AvailabilityChangeEvent.class, ContextClosedEvent.class, EnvironmentChangeEvent.class,
            EtcdPropertiesChangedEvent.class)
        .anyMatch(supported -> supported.isAssignableFrom(type));
  }

  @Override
  public void onApplicationEvent(ApplicationEvent event) {
    if (event.getSource() instanceof ApplicationContext source && source != context) {
      return; // such as the context of the management server
    }
    if (event instanceof ContextClosedEvent) {
      stop();
    } else if (event instanceof AvailabilityChangeEvent<?> change && change.getState() instanceof ReadinessState) {
      isReady = change.getState() == ReadinessState.ACCEPTING_TRAFFIC;
      if (isReady && !wasRegistered && properties.failFast()) {
        updateOrFail();
      } else {
        scheduler.run(this::updateOrWarn);
      }
    } else if (!(event instanceof AvailabilityChangeEvent)) {
      scheduler.run(this::updateMetadata);
    }
  }

  @Override
  public void start() {
    isRunning = true;
    if (isReady && properties.failFast()) {
      updateOrWarn(); // a restart, like the first start, returns when the application is registered
    } else if (isReady) {
      scheduler.run(this::updateOrWarn);
    }
  }

  @Override
  public void stop() {
    boolean wasRunning = isRunning;
    isRunning = false;
    if (wasRunning && wasRegistered) {
      registry.deregister(registration);
      try {
        scheduler.pause(registry.hasStored() ? properties.shutdownDelay().toNanos() : 0, new CompletableFuture<>());
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }

  @Override
  public boolean isRunning() {
    return isRunning;
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  /// Before the starter ends the leaders.
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  private synchronized void updateMetadata() {
    try {
      registration.updateMetadata();
      if (wasRegistered) {
        registry.updateMetadata(registration);
      }
    } catch (RuntimeException e) {
      LOG.warn("Keeping the registered metadata: " + e.getMessage());
    }
  }

  private void updateOrFail() {
    try {
      update();
    } catch (IllegalStateException e) {
      if (!(startsInOutage && e.getCause() instanceof RequestException cause && cause.isUnavailable())) {
        throw e;
      }
      LOG.warn(e.getMessage());
    }
  }

  private void updateOrWarn() {
    try {
      update();
    } catch (RuntimeException e) {
      LOG.warn(e.getMessage());
    }
  }

  private synchronized void update() {
    if (registration.getPort() <= 0) {
      return; // no web server
    }
    if (!isReady || !isRunning) {
      registry.deregister(registration);
      return;
    }
    registration.addManagementPort();
    boolean isFirst = !wasRegistered;
    if (isFirst) {
      context.publishEvent(new InstancePreRegisteredEvent(this, registration));
    }
    wasRegistered = true;
    try {
      registry.register(registration);
    } finally {
      if (!isRunning) { // a stop does not wait for this attempt
        registry.deregister(registration);
      }
      if (isFirst) { // also after a failure, because the registry tries again
        context.publishEvent(new InstanceRegisteredEvent<>(this, properties));
      }
    }
  }
}

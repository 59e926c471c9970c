package dev.kvorum.spring;

import java.util.Objects;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/// Runs when a context begins to close, before Spring stops or destroys any bean. Registrations end first, so that no
/// new calls arrive, and then leaders.
final class ShutdownStep implements ApplicationListener<ContextClosedEvent>, Ordered {
  static final int REGISTRATIONS = HIGHEST_PRECEDENCE;
  static final int LEADERS = HIGHEST_PRECEDENCE + 100;

  private final ConfigurableApplicationContext context;
  private final int order;
  private final Runnable action;

  ShutdownStep(ConfigurableApplicationContext context, int order, Runnable action) {
    this.context = context;
    this.order = order;
    this.action = action;
  }

  /// The singletons that exist. This creates none.
  static <T> Stream<T> beans(ConfigurableApplicationContext context, Class<T> type) {
    ConfigurableListableBeanFactory beans = context.getBeanFactory();
    return Stream.of(beans.getBeanNamesForType(type, false, false))
        .map(beans::getSingleton)
        .filter(type::isInstance)
        .map(bean -> type.cast(Objects.requireNonNull(bean)));
  }

  @Override
  public void onApplicationEvent(ContextClosedEvent event) {
    if (event.getApplicationContext() == context) {
      action.run();
    }
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  @Override
  public int getOrder() {
    return order;
  }
}

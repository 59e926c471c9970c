package dev.kvorum.spring;

import java.lang.System.Logger.Level;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.springframework.context.ApplicationContext;

/// Publishes [EtcdPropertiesChangedEvent]s on its own thread, so that a slow listener does not delay the environment.
/// The changes during a listener's run are combined into one event.
final class ChangePublisher implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ChangePublisher.class.getName());

  private final ApplicationContext context;
  private final ExecutorService executor = Executors.newSingleThreadExecutor(this::newThread);
  private final Set<String> pending = new HashSet<>();

  ChangePublisher(ApplicationContext context) {
    this.context = context;
  }

  synchronized void publish(Set<String> names) {
    if (pending.isEmpty()) {
      executor.execute(this::deliver);
    }
    pending.addAll(names);
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }

  private void deliver() {
    EtcdPropertiesChangedEvent event = takePending();
    LOG.log(Level.INFO, "Properties changed in etcd: " + event.names());
    try {
      context.publishEvent(event);
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "A listener of EtcdPropertiesChangedEvent failed", e);
    }
  }

  private synchronized EtcdPropertiesChangedEvent takePending() {
    EtcdPropertiesChangedEvent event = new EtcdPropertiesChangedEvent(context, pending);
    pending.clear();
    return event;
  }

  private Thread newThread(Runnable task) {
    Thread thread = new Thread(task, "etcd-config-events");
    thread.setDaemon(true);
    thread.setContextClassLoader(context.getClassLoader());
    return thread;
  }
}

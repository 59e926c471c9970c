package dev.kvorum.discovery;

import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.event.SmartApplicationListener;

/// Announces the changes of the catalog as [HeartbeatEvent]s, in order and from one thread. A burst is one event,
/// because Spring Cloud Gateway builds all its routes again for each.
///
/// Gateway also builds its routes for other reasons and on other threads, and keeps the result that ends last. So if
/// an event has begun a build during another one, the event is repeated when both have ended.
final class Heartbeats implements SmartApplicationListener, AutoCloseable {
  private static final Log LOG = LogFactory.getLog(Heartbeats.class);
  private static final String BUILD_BEGINS = "RefreshRoutesEvent";
  private static final String BUILD_HAS_ENDED = "RefreshRoutesResultEvent";

  /// A burst ends after this long without a change.
  private static final long QUIET_MILLIS = 100;
  /// A longer burst has an event after this many such periods.
  private static final int PERIODS_MAX = 10;

  private final ApplicationContext context;
  private final ScheduledThreadPoolExecutor executor =
      new ScheduledThreadPoolExecutor(1, this::newThread, new ThreadPoolExecutor.DiscardPolicy());
  /// Only the executor uses it.
  private long eventCount;

  // guarded by this

  private boolean isScheduled;
  private boolean hasChangedInPeriod;
  private int runningBuilds;
  private boolean haveBuildsOverlapped;

  Heartbeats(ApplicationContext context) {
    this.context = context;
  }

  synchronized void changed() {
    hasChangedInPeriod = isScheduled;
    if (!isScheduled) {
      isScheduled = true;
      awaitQuiet(1);
    }
  }

  private void awaitQuiet(int period) {
    executor.schedule(() -> publishIfQuiet(period), QUIET_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void publishIfQuiet(int period) {
    synchronized (this) {
      isScheduled = hasChangedInPeriod && period < PERIODS_MAX;
      hasChangedInPeriod = false;
      if (isScheduled) {
        awaitQuiet(period + 1);
        return;
      }
      haveBuildsOverlapped = runningBuilds > 0;
    }
    try {
      context.publishEvent(new HeartbeatEvent(this, ++eventCount));
    } catch (RuntimeException | Error e) {
      LOG.warn("A listener of HeartbeatEvent failed", e);
    }
  }

  @Override
  public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
    return type.getSimpleName().equals(BUILD_BEGINS) || type.getSimpleName().equals(BUILD_HAS_ENDED);
  }

  @Override
  public synchronized void onApplicationEvent(ApplicationEvent event) {
    runningBuilds = Math.max(0, runningBuilds + (event.getClass().getSimpleName().equals(BUILD_BEGINS) ? 1 : -1));
    if (runningBuilds == 0 && haveBuildsOverlapped) {
      haveBuildsOverlapped = false;
      changed();
    }
  }

  /// Before Gateway's own listener.
  @Override
  public int getOrder() {
    return HIGHEST_PRECEDENCE;
  }

  @Override
  public boolean supportsAsyncExecution() {
    return false;
  }

  @Override
  public void close() {
    executor.shutdownNow();
  }

  private Thread newThread(Runnable task) {
    Thread thread = new Thread(task, "etcd-discovery-events");
    thread.setDaemon(true);
    thread.setContextClassLoader(context.getClassLoader());
    return thread;
  }
}

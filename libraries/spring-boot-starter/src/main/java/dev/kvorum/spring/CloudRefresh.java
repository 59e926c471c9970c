package dev.kvorum.spring;

import java.lang.System.Logger.Level;
import java.util.Set;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/// Does for a change in etcd what Spring Cloud's `ContextRefresher` does, without reading the other sources again.
final class CloudRefresh {
  private static final System.Logger LOG = System.getLogger(CloudRefresh.class.getName());

  private CloudRefresh() {}

  static void run(ApplicationContext context, Set<String> changed) {
    try {
      ContextRefresher refresher = context.getBeanProvider(ContextRefresher.class).getIfUnique();
      RefreshScope scope = context.getBeanProvider(RefreshScope.class).getIfUnique();
      if (refresher != null && scope != null) {
        synchronized (refresher) { // as its own refresh does
          context.publishEvent(new EnvironmentChangeEvent(context, changed));
          scope.refreshAll();
          // A bean that a later call created could see a part of the next change.
          scope.start(new ContextRefreshedEvent(context));
        }
      }
    } catch (RuntimeException e) {
      LOG.log(Level.WARNING, "Cannot refresh the beans after a change of " + changed + " in etcd", e);
    }
  }
}

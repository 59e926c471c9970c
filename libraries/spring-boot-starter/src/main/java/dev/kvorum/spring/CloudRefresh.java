package dev.kvorum.spring;

import java.lang.System.Logger.Level;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationPropertiesBean;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.cloud.context.environment.EnvironmentChangeEvent;
import org.springframework.cloud.context.properties.ConfigurationPropertiesRebinder;
import org.springframework.cloud.context.refresh.ContextRefresher;
import org.springframework.cloud.context.scope.refresh.RefreshScope;
import org.springframework.context.ApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/// Does for a change in etcd what Spring Cloud's [ContextRefresher] does, but reads no other source again, and rebinds
/// only the beans that the change can affect. A rebinding destroys and initializes a bean, and there are dozens.
final class CloudRefresh {
  private static final System.Logger LOG = System.getLogger(CloudRefresh.class.getName());

  private CloudRefresh() {}

  /// @return false after a failure, which can have left any of the changes unapplied
  static boolean run(ApplicationContext context, LogLevels logLevels, Set<String> changed) {
    try {
      ContextRefresher refresher = context.getBeanProvider(ContextRefresher.class).getIfUnique();
      RefreshScope scope = context.getBeanProvider(RefreshScope.class).getIfUnique();
      if (refresher != null && scope != null) {
        synchronized (refresher) { // as its own refresh does
          logLevels.update();
          context.getBeanProvider(ConfigurationPropertiesRebinder.class).ifUnique(all -> rebind(context, all, changed));
          // With the context as the source, the event would rebind all beans.
          context.publishEvent(new EnvironmentChangeEvent(context.getEnvironment(), changed));
          scope.refreshAll();
          // A bean that a later call created could see a part of the next change.
          scope.start(new ContextRefreshedEvent(context));
        }
      }
      return true;
    } catch (RuntimeException | Error e) {
      LOG.log(Level.WARNING, "Cannot refresh the beans after a change of " + changed + " in etcd", e);
      return false;
    }
  }

  private static void rebind(ApplicationContext context, ConfigurationPropertiesRebinder beans, Set<String> changed) {
    if (!beans.getErrors().isEmpty()) {
      beans.rebind(); // only this call clears the errors, which the health indicator `refreshScope` reports
      return;
    }
    List<ConfigurationPropertyName> affected = withPlaceholders(context);
    changed.forEach(name -> affected.add(ConfigurationPropertyName.adapt(name, '.')));
    for (String bean : beans.getBeanNames()) {
      ConfigurationPropertyName prefix = ConfigurationPropertyName.of(prefixOf(context, bean));
      if (affected.stream().anyMatch(name -> prefix.equals(name) || prefix.isAncestorOf(name))) {
        beans.rebind(bean);
      }
    }
  }

  /// Empty if it is unknown, as for a bean of the parent context.
  private static String prefixOf(ApplicationContext context, String bean) {
    boolean exists = context.containsLocalBean(bean) && context.isSingleton(bean);
    ConfigurationPropertiesBean found =
        exists ? ConfigurationPropertiesBean.get(context, context.getBean(bean), bean) : null;
    return found == null ? "" : found.getAnnotation().prefix();
  }

  /// Any of these properties can refer to a changed one.
  private static List<ConfigurationPropertyName> withPlaceholders(ApplicationContext context) {
    List<ConfigurationPropertyName> names = new ArrayList<>();
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(context.getEnvironment())) {
      if (source instanceof IterableConfigurationPropertySource listed) {
        listed.stream().filter(name -> hasPlaceholder(source.getConfigurationProperty(name))).forEach(names::add);
      }
    }
    return names;
  }

  private static boolean hasPlaceholder(@Nullable ConfigurationProperty property) {
    return property != null && property.getValue() instanceof CharSequence text && text.toString().contains("${");
  }
}

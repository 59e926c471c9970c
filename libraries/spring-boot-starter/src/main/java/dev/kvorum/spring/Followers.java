package dev.kvorum.spring;

import dev.kvorum.recipes.Follower;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;

/// The [Follower] beans of a context, as the health indicator and the metrics name them. This creates no bean.
record Followers(ConfigurableListableBeanFactory beans) {
  private static final Map<String, String> LABELS =
      Map.of("etcdEnvironmentUpdater", "imports", "etcdServiceCatalog", "discovery");

  /// Why each is behind, by its label.
  Map<String, Supplier<Optional<Exception>>> all() {
    Map<String, Supplier<Optional<Exception>>> all = new TreeMap<>();
    for (String bean : beans.getBeanNamesForType(Follower.class, false, false)) {
      all.put(
          LABELS.getOrDefault(bean, bean),
          () -> beans.getSingleton(bean) instanceof Follower follower ? follower.whyBehind() : Optional.empty());
    }
    return all;
  }
}

package dev.kvorum.spring;

import dev.kvorum.client.Etcd;
import dev.kvorum.junit.EtcdCluster;
import java.net.URI;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.test.context.ContextConfigurationAttributes;
import org.springframework.test.context.ContextCustomizer;
import org.springframework.test.context.ContextCustomizerFactory;
import org.springframework.test.context.MergedContextConfiguration;
import org.springframework.test.context.TestContextAnnotationUtils;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;

/// Starts the cluster of an [EmbeddedEtcd].
final class EmbeddedEtcdFactory implements ContextCustomizerFactory {
  @Override
  public @Nullable ContextCustomizer createContextCustomizer(
      Class<?> test, List<ContextConfigurationAttributes> attributes) {
    EmbeddedEtcd annotation = TestContextAnnotationUtils.findMergedAnnotation(test, EmbeddedEtcd.class);
    if (annotation == null) {
      return null;
    }
    Assert.state(
        ClassUtils.isPresent("dev.kvorum.junit.EtcdCluster", EmbeddedEtcd.class.getClassLoader()),
        "@EmbeddedEtcd needs the test dependency dev.kvorum:junit");
    return new Customizer(List.of(annotation.keys()), annotation.members(), List.of(annotation.flags()));
  }

  /// Spring caches a context under the value of its customizers.
  private record Customizer(List<String> keys, int members, List<String> flags) implements ContextCustomizer {
    @Override
    public void customizeContext(ConfigurableApplicationContext context, MergedContextConfiguration configuration) {
      EtcdCluster cluster = EtcdCluster.start(members, flags.toArray(String[]::new));
      try {
        storeKeys(cluster.client().namespace(context.getEnvironment().getProperty("etcd.namespace", "")));
        List<String> endpoints = cluster.endpoints().stream().map(URI::toString).toList();
        EtcdConnectionDetails details = () -> endpoints;
        ImportReader.readDeferred(context, details);
        DefaultSingletonBeanRegistry beans = (DefaultSingletonBeanRegistry) context.getBeanFactory();
        beans.registerSingleton("embeddedEtcdConnectionDetails", details);
        beans.registerSingleton("embeddedEtcd", cluster);
        beans.registerDisposableBean("embeddedEtcd", cluster::close); // the first, so it is destroyed last
      } catch (RuntimeException e) {
        cluster.close();
        throw e;
      }
    }

    private void storeKeys(Etcd etcd) {
      for (String entry : keys) {
        String[] parts = entry.split("=", 2);
        Assert.isTrue(parts.length == 2, () -> "@EmbeddedEtcd: write each key as key=value, not as " + entry);
        etcd.keys().put(parts[0], parts[1]);
      }
    }
  }
}

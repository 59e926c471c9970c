package dev.kvorum.spring;

import dev.kvorum.client.Etcd;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Conditional;
import org.springframework.integration.support.locks.LockRegistry;

/// Provides an [EtcdLockRegistry] if the application has Spring Integration and no other [LockRegistry].
@AutoConfiguration(after = EtcdAutoConfiguration.class)
@Conditional(EtcdEnabled.class)
@ConditionalOnClass(LockRegistry.class)
@ConditionalOnSingleCandidate(Etcd.class)
@EnableConfigurationProperties(EtcdProperties.class)
public final class EtcdLockAutoConfiguration {
  private static final String NEW_IN_INTEGRATION_7 = "org.springframework.integration.support.locks.DistributedLock";

  @SuppressWarnings("rawtypes")
  record Plain(Function<Object, EtcdLock> locks) implements LockRegistry {
    @Override
    public Lock obtain(Object key) {
      return locks.apply(key);
    }
  }

  EtcdLockAutoConfiguration() {}

  @Bean
  @ConditionalOnClass(name = NEW_IN_INTEGRATION_7)
  @ConditionalOnMissingBean(LockRegistry.class)
  EtcdLockRegistry etcdLockRegistry(Etcd etcd, EtcdProperties properties) {
    EtcdProperties.Locks locks = properties.locks();
    return new EtcdLockRegistry(etcd, locks.prefix(), EtcdProperties.duration("etcd.locks.ttl", locks.ttl()));
  }

  /// In Spring Integration 6, [LockRegistry] has no type parameter, so reflection on [EtcdLockRegistry] fails.
  @Bean
  @ConditionalOnMissingClass(NEW_IN_INTEGRATION_7)
  @ConditionalOnMissingBean(LockRegistry.class)
  @SuppressWarnings("rawtypes")
  LockRegistry etcdPlainLockRegistry(Etcd etcd, EtcdProperties properties) {
    return new Plain(etcdLockRegistry(etcd, properties)::obtain);
  }
}

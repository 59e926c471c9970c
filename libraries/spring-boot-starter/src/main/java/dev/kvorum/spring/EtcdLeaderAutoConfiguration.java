package dev.kvorum.spring;

import dev.kvorum.client.Etcd;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Fallback;
import org.springframework.integration.leader.Candidate;
import org.springframework.integration.leader.DefaultCandidate;

/// With Spring Integration, provides an [EtcdLeaderInitiator] if `etcd.leader.role` is set, and ends the initiators of
/// the application early in the shutdown.
@AutoConfiguration(after = EtcdAutoConfiguration.class)
@ConditionalOnClass(Candidate.class)
@ConditionalOnBean(EtcdAutoConfiguration.class)
public final class EtcdLeaderAutoConfiguration {
  EtcdLeaderAutoConfiguration() {}

  @Bean
  @ConditionalOnProperty("etcd.leader.role")
  @ConditionalOnMissingBean
  EtcdLeaderInitiator etcdLeaderInitiator(Etcd etcd, EtcdProperties properties) {
    return ofProperties(etcd, properties);
  }

  /// For an application with initiators of its own, which keep their place at each injection point. Spring reads this
  /// class before the methods of the outer one.
  @Configuration(proxyBeanMethods = false)
  @ConditionalOnBean(EtcdLeaderInitiator.class)
  @ConditionalOnProperty("etcd.leader.role")
  static class BesideOthers {
    /// Null if one of those has the role.
    @Bean
    @Fallback
    @Nullable EtcdLeaderInitiator etcdLeaderRoleInitiator(
        Etcd etcd, EtcdProperties properties, ObjectProvider<EtcdLeaderInitiator> others) {
      String role = properties.leader().role();
      boolean isTaken = others.stream().anyMatch(other -> Objects.equals(other.getContext().getRole(), role));
      return isTaken || role == null || role.isBlank() ? null : ofProperties(etcd, properties);
    }
  }

  private static EtcdLeaderInitiator ofProperties(Etcd etcd, EtcdProperties properties) {
    EtcdProperties.Leader leader = properties.leader();
    String role = Objects.requireNonNullElse(leader.role(), "");
    EtcdProperties.require(!role.isBlank(), "etcd.leader.role", role, "The role needs a name.");
    String id = Objects.requireNonNullElseGet(leader.id(), () -> ManagementFactory.getRuntimeMXBean().getName());
    Duration ttl = EtcdProperties.duration("etcd.leader.ttl", leader.ttl());
    return new EtcdLeaderInitiator(etcd, leader.prefix(), new DefaultCandidate(id, role), ttl);
  }

  @Bean
  ShutdownStep etcdInitiatorShutdown(ConfigurableApplicationContext context) {
    return new ShutdownStep(context, ShutdownStep.LEADERS, () -> {
      ShutdownStep.beans(context, EtcdLeaderInitiator.class).forEach(EtcdLeaderInitiator::stop);
      LockLeaderShutdown.run(context);
    });
  }
}

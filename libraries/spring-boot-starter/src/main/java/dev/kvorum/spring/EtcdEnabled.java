package dev.kvorum.spring;

import org.springframework.boot.autoconfigure.condition.ConditionOutcome;
import org.springframework.boot.autoconfigure.condition.SpringBootCondition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotatedTypeMetadata;

/// The property `etcd.enabled`, which turns off the beans and the imports.
final class EtcdEnabled extends SpringBootCondition {
  static boolean in(Environment environment) {
    return environment.getProperty("etcd.enabled", Boolean.class, true);
  }

  @Override
  public ConditionOutcome getMatchOutcome(ConditionContext context, AnnotatedTypeMetadata metadata) {
    boolean isEnabled = in(context.getEnvironment());
    return new ConditionOutcome(isEnabled, "etcd.enabled is " + isEnabled);
  }
}

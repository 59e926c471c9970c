package dev.kvorum.spring;

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.ObjectFactory;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotatedElementUtils;

/// Injects [LiveProperties] without a bean of that type. Spring Cloud Stream and others take each [Supplier] bean for
/// a function of the application.
final class LivePropertiesInjection implements BeanFactoryPostProcessor {
  /// The type that is being injected. Spring tells it only to the factory method of a prototype bean.
  record Wanted(ResolvableType type) {}

  @Override
  public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
    beans.registerResolvableDependency(Supplier.class, new Resolver(beans));
  }

  /// Spring asks for each injection of a [Supplier] or a subtype, and ignores a result of another type.
  private record Resolver(ConfigurableListableBeanFactory beans) implements ObjectFactory<Object> {
    @Override
    public Object getObject() {
      ResolvableType wanted = beans.getBean(Wanted.class).type();
      Class<?> properties = propertiesOf(wanted);
      if (properties == null || BeanFactoryUtils.beanNamesForTypeIncludingAncestors(beans, wanted).length > 0) {
        return this;
      }
      try {
        return beans.getBean(EnvironmentUpdater.class).liveProperties(properties);
      } catch (IllegalArgumentException e) {
        throw new BeanCreationException(String.valueOf(e.getMessage()), e); // Spring then names the injection point
      }
    }

    private static @Nullable Class<?> propertiesOf(ResolvableType wanted) {
      Class<?> argument = wanted.getGeneric(0).toClass();
      boolean isAnnotated = AnnotatedElementUtils.hasAnnotation(argument, ConfigurationProperties.class);
      Class<?> type = wanted.toClass();
      return type == LiveProperties.class || (type == Supplier.class && isAnnotated) ? argument : null;
    }
  }
}

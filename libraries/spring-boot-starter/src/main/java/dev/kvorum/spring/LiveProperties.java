package dev.kvorum.spring;

import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.AutowireCapableBeanFactory;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.ConstructorBound;
import org.springframework.boot.context.properties.bind.BindConstructorProvider;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.Assert;

/// The current value of a [ConfigurationProperties] class. Inject `LiveProperties<MyProperties>` into any bean.
///
/// Each change in etcd binds a new object, with Spring Boot's conversion and validation. If that fails, the last valid
/// object remains, and the failure is logged. If the first binding fails, the injection fails. All methods are
/// thread-safe and send no request.
///
/// @param <T> a record or a class with the annotation. The type need not be a bean.
public final class LiveProperties<T> implements Supplier<T> {
  private static final System.Logger LOG = System.getLogger(LiveProperties.class.getName());

  private final Class<T> type;
  private final AutowireCapableBeanFactory beans;
  private final Supplier<Optional<Exception>> importFailure;
  private volatile T value;
  private volatile @Nullable Exception bindFailure;

  LiveProperties(Class<T> type, AutowireCapableBeanFactory beans, Supplier<Optional<Exception>> importFailure) {
    Assert.isTrue(
        AnnotatedElementUtils.hasAnnotation(type, ConfigurationProperties.class),
        () -> "LiveProperties needs a type argument with @ConfigurationProperties, but has " + type.getName());
    this.type = type;
    this.beans = beans;
    this.importFailure = importFailure;
    this.value = bind();
  }

  /// The last valid value. Later changes do not modify the result, so call this method once for fields that belong
  /// together.
  @Override
  public T get() {
    return value;
  }

  /// The reason why [#get()] may be out of date: an invalid property, an invalid document, or a failed watch.
  public Optional<Exception> failure() {
    return Optional.ofNullable(bindFailure).or(importFailure);
  }

  void rebind() {
    try {
      value = bind();
      bindFailure = null;
    } catch (RuntimeException | Error e) {
      bindFailure = e instanceof RuntimeException failure ? failure : new IllegalStateException(e);
      LOG.log(Level.WARNING, "Keeping the last valid " + type.getName() + " after a change in etcd", e);
    }
  }

  private T bind() {
    return BindConstructorProvider.DEFAULT.getBindConstructor(type, false) == null
        ? beans.createBean(type)
        : type.cast(ConstructorBound.from(beans, type.getName(), type));
  }
}

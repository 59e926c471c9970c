package dev.kvorum.embed.log;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/// A logger of the application's SLF4J, 1.7 or 2.x. It is called by reflection, because the build relocates every
/// direct reference to SLF4J.
final class Slf4jOutput implements LogOutput {
  /// Joined at run time, because the build also relocates string constants.
  private static final String SLF4J = String.join(".", "org", "slf4j");

  private record Methods(Method isEnabled, Method write) {}

  private final Object logger;
  private final Map<Level, Methods> methods;

  private Slf4jOutput(Object logger, Map<Level, Methods> methods) {
    this.logger = logger;
    this.methods = methods;
  }

  /// The loggers, by name, of the SLF4J that `loader` finds. Empty if there is no SLF4J, or if it has no back end.
  static Optional<Function<String, LogOutput>> find(@Nullable ClassLoader loader) {
    try {
      Class<?> factory = Class.forName(SLF4J + ".LoggerFactory", false, loader);
      if (!hasBackEnd(factory.getClassLoader())) {
        return Optional.empty();
      }
      Method getLogger = factory.getMethod("getLogger", String.class);
      Map<Level, Methods> methods = methodsOf(getLogger.getReturnType());
      return Optional.of(name -> new Slf4jOutput(call(getLogger, null, name), methods));
    } catch (ReflectiveOperationException | LinkageError | ServiceConfigurationError unusable) {
      return Optional.empty();
    }
  }

  /// Searches as SLF4J does, but does not initialize SLF4J, which prints a warning if it finds no back end.
  private static boolean hasBackEnd(@Nullable ClassLoader loader) {
    Optional<Class<?>> provider = load(SLF4J + ".spi.SLF4JServiceProvider", loader);
    if (provider.isEmpty()) {
      return load(SLF4J + ".impl.StaticLoggerBinder", loader).isPresent(); // SLF4J 1.7
    }
    Slf4jOutput.class.getModule().addUses(provider.get());
    return load(System.getProperty("slf4j.provider", ""), loader).isPresent()
        || ServiceLoader.load(provider.get(), loader).stream().findAny().isPresent();
  }

  private static Optional<Class<?>> load(String name, @Nullable ClassLoader loader) {
    try {
      return Optional.of(Class.forName(name, false, loader));
    } catch (ClassNotFoundException absent) {
      return Optional.empty();
    }
  }

  private static Map<Level, Methods> methodsOf(Class<?> logger) throws NoSuchMethodException {
    Map<Level, Methods> methods = new EnumMap<>(Level.class);
    for (Level level : Level.values()) {
      String name = level.name().toLowerCase(Locale.ROOT);
      Method isEnabled = logger.getMethod("is" + level.name().charAt(0) + name.substring(1) + "Enabled");
      methods.put(level, new Methods(isEnabled, logger.getMethod(name, String.class, Throwable.class)));
    }
    return methods;
  }

  @Override
  public boolean isEnabled(Level level) {
    return (Boolean) call(methodsAt(level).isEnabled(), logger);
  }

  @Override
  public void write(Level level, String line, @Nullable Throwable cause) {
    call(methodsAt(level).write(), logger, line, cause);
  }

  private Methods methodsAt(Level level) {
    return Objects.requireNonNull(methods.get(level));
  }

  private static Object call(Method method, @Nullable Object target, @Nullable Object... arguments) {
    try {
      return method.invoke(target, arguments);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException("the application's SLF4J failed in " + method.getName(), e.getCause());
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("the application's SLF4J does not allow a call of " + method.getName(), e);
    }
  }
}

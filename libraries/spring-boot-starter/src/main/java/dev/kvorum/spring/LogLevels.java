package dev.kvorum.spring;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggerConfiguration;
import org.springframework.boot.logging.LoggerGroup;
import org.springframework.boot.logging.LoggerGroups;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.context.ApplicationContext;

/// Follows `logging.level.*` where Spring Cloud does not: it resets the level of a deleted property, and knows groups.
final class LogLevels {
  private final ApplicationContext context;
  /// The levels that loggers had before a property changed them at run time.
  private final Map<String, LogLevel> original = new HashMap<>();
  private Map<String, LogLevel> applied = Map.of();

  LogLevels(ApplicationContext context) {
    this.context = context;
    this.applied = configured();
  }

  synchronized void update() {
    context.getBeanProvider(LoggingSystem.class).ifUnique(this::update);
  }

  private void update(LoggingSystem logging) {
    Map<String, LogLevel> next = configured();
    applied.keySet().stream().filter(name -> !next.containsKey(name)).forEach(name -> reset(logging, name));
    next.forEach((name, level) -> {
      LoggerConfiguration before = applied.containsKey(name) ? null : logging.getLoggerConfiguration(name);
      if (before != null && before.getConfiguredLevel() != null) {
        original.put(name, before.getConfiguredLevel());
      }
      if (level != applied.get(name)) {
        logging.setLogLevel(name, level);
      }
    });
    applied = next;
  }

  /// Without a level of its own, a logger follows its parent.
  private void reset(LoggingSystem logging, String name) {
    LogLevel level = original.remove(name);
    logging.setLogLevel(name, level == null && name.equals(LoggingSystem.ROOT_LOGGER_NAME) ? LogLevel.INFO : level);
  }

  /// By the name of the logger. Spring Cloud reports an invalid level.
  private Map<String, LogLevel> configured() {
    Map<String, LogLevel> levels = new HashMap<>();
    try {
      Binder.get(context.getEnvironment())
          .bind("logging.level", Bindable.mapOf(String.class, LogLevel.class))
          .ifBound(bound -> bound.forEach((name, level) -> loggersOf(name).forEach(each -> levels.put(each, level))));
      return levels;
    } catch (BindException e) {
      return applied;
    }
  }

  private List<String> loggersOf(String name) {
    LoggerGroups groups = context.getBeanProvider(LoggerGroups.class).getIfUnique();
    LoggerGroup group = groups == null ? null : groups.get(name);
    if (group != null && group.hasMembers()) {
      return group.getMembers();
    }
    return List.of(name.equalsIgnoreCase(LoggingSystem.ROOT_LOGGER_NAME) ? LoggingSystem.ROOT_LOGGER_NAME : name);
  }
}

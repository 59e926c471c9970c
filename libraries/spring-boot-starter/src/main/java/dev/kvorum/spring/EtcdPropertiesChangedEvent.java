package dev.kvorum.spring;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;
import org.springframework.context.ApplicationEvent;

/// Imported properties have changed in etcd. The environment and all [LiveProperties] are already updated.
///
/// Events arrive on one thread. The changes during a listener's run are combined into the next event.
public final class EtcdPropertiesChangedEvent extends ApplicationEvent {
  private static final long serialVersionUID = 1L;

  private final Set<String> names;

  /// @param source the application context
  public EtcdPropertiesChangedEvent(Object source, Set<String> names) {
    super(source);
    this.names = Collections.unmodifiableSet(new TreeSet<>(names));
  }

  /// The added, changed and removed properties, sorted, with dots for slashes and otherwise as spelled in etcd. A name
  /// is included even if a source with a higher precedence overrides the property.
  public Set<String> names() {
    return names;
  }
}

package dev.kvorum.client.rpc;

import org.jspecify.annotations.Nullable;

/// Finds the context class loader for the threads that run an application's code. `ServiceLoader` and many libraries
/// look for the application's classes there. It is public only for Kvorum's other jars.
public final class ApplicationLoader {
  private ApplicationLoader() {}

  /// The context class loader of the calling thread. If that is only a parent of this library's loader, as on a thread
  /// of the common pool in a fat jar, the result is this library's loader.
  public static @Nullable ClassLoader current() {
    ClassLoader context = Thread.currentThread().getContextClassLoader();
    ClassLoader own = ApplicationLoader.class.getClassLoader();
    for (ClassLoader ancestor = own; ancestor != null; ancestor = ancestor.getParent()) {
      if (ancestor == context) {
        return own;
      }
    }
    return context == null ? own : context;
  }
}

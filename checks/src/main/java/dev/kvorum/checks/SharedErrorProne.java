package dev.kvorum.checks;

import com.sun.source.util.JavacTask;
import com.sun.source.util.Plugin;
import com.sun.tools.javac.api.BasicJavacTask;
import com.sun.tools.javac.processing.JavacProcessingEnvironment;
import java.lang.reflect.Field;
import java.net.URLClassLoader;
import java.util.List;

/// Starts Error Prone from a class loader that all compilations on one of Maven's threads share. javac makes a new
/// class loader for each compilation, and loading Error Prone again takes longer than checking most modules.
///
/// This plugin has Error Prone's name, and precedes it on the processor path.
public final class SharedErrorProne implements Plugin {
  @Override
  public String getName() {
    return "ErrorProne";
  }

  @Override
  public void init(JavacTask task, String... arguments) {
    ClassLoader shared = sharedCopyOf((URLClassLoader) getClass().getClassLoader());
    try {
      // Error Prone looks for NullAway in this class loader.
      Field processorLoader = JavacProcessingEnvironment.class.getDeclaredField("processorClassLoader");
      processorLoader.setAccessible(true);
      processorLoader.set(JavacProcessingEnvironment.instance(((BasicJavacTask) task).getContext()), shared);
      Class<?> errorProne = shared.loadClass("com.google.errorprone.ErrorProneJavacPlugin");
      ((Plugin) errorProne.getConstructor().newInstance()).init(task, arguments);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this version of javac or Error Prone is not supported", e);
    }
  }

  /// The copies are system properties, because the static fields of this class end with the compilation.
  private static ClassLoader sharedCopyOf(URLClassLoader loader) {
    String name = "kvorum.error-prone." + Thread.currentThread().threadId() + List.of(loader.getURLs());
    return (ClassLoader)
        System.getProperties().computeIfAbsent(name, _ -> new URLClassLoader(loader.getURLs(), loader.getParent()));
  }
}

package dev.kvorum.junit;

import java.lang.annotation.Annotation;
import java.lang.reflect.Executable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;

/// What the annotations and parameters around a test ask for.
///
/// @param owner the context whose end closes the cluster
record ClusterScope(ExtensionContext owner, ClusterSpec spec, boolean isPerClass) {
  /// The scope by the nearest [EtcdTest] around `context`.
  ///
  /// @throws ExtensionConfigurationException if the annotation is invalid
  static ClusterScope of(ExtensionContext context) {
    for (ExtensionContext at : selfAndParents(context)) {
      Optional<EtcdTest> annotation = AnnotationSupport.findAnnotation(at.getElement(), EtcdTest.class);
      if (annotation.isPresent()) {
        try {
          return of(context, at, annotation.get());
        } catch (IllegalArgumentException e) {
          throw new ExtensionConfigurationException("@EtcdTest of " + at.getDisplayName() + ": " + e.getMessage());
        }
      }
    }
    throw new ExtensionConfigurationException(
        "the constructor of " + context.getDisplayName() + " asks for a cluster, so the class needs @EtcdTest");
  }

  private static ClusterScope of(ExtensionContext context, ExtensionContext annotated, EtcdTest annotation) {
    if (annotation.perClass() && annotated.getTestMethod().isPresent()) {
      throw new IllegalArgumentException("perClass belongs on a class, not on a method");
    }
    ExtensionContext owner = annotation.perClass() ? outermostOfSameClass(annotated) : context;
    boolean hasManualClock = annotation.manualClock() || asksForClock(owner, annotation.perClass());
    ClusterSpec spec = ClusterSpec.of(annotation.members(), List.of(annotation.flags()), hasManualClock);
    return new ClusterScope(owner, spec, annotation.perClass());
  }

  /// A `@ParameterizedClass` has a context for the class, and one below it for each set of arguments.
  private static ExtensionContext outermostOfSameClass(ExtensionContext context) {
    return context
        .getParent()
        .filter(parent -> parent.getElement().equals(context.getElement()))
        .map(ClusterScope::outermostOfSameClass)
        .orElse(context);
  }

  private static boolean asksForClock(ExtensionContext owner, boolean isPerClass) {
    List<Class<? extends Annotation>> lifecycle =
        isPerClass
            ? List.of(BeforeAll.class, BeforeEach.class, AfterEach.class, AfterAll.class)
            : List.of(BeforeEach.class, AfterEach.class);
    List<Executable> executables = new ArrayList<>();
    owner.getTestMethod().ifPresent(executables::add);
    for (ExtensionContext at : isPerClass ? List.of(owner) : selfAndParents(owner)) {
      at.getTestClass().ifPresent(type -> {
        executables.addAll(List.of(type.getDeclaredConstructors()));
        for (Class<? extends Annotation> kind : lifecycle) {
          executables.addAll(AnnotationSupport.findAnnotatedMethods(type, kind, HierarchyTraversalMode.TOP_DOWN));
        }
      });
    }
    return executables.stream().anyMatch(each -> List.of(each.getParameterTypes()).contains(EtcdClock.class));
  }

  private static List<ExtensionContext> selfAndParents(ExtensionContext context) {
    List<ExtensionContext> contexts = new ArrayList<>();
    for (ExtensionContext at = context; at != null; at = at.getParent().orElse(null)) {
      contexts.add(at);
    }
    return contexts;
  }
}

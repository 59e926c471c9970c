package dev.kvorum.junit;

import dev.kvorum.client.Etcd;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.opentest4j.TestAbortedException;

/// Resolves the parameters of an [EtcdTest].
///
/// Before 5.12, JUnit calls a constructor in the context of the class, and not of the test that follows. The
/// constructor's cluster then waits in the store of the class, with the thread as its key. The test runs next on the
/// same thread, and takes the cluster over.
final class EtcdExtension
    implements ParameterResolver, TestInstancePreConstructCallback, BeforeAllCallback, BeforeEachCallback {
  private static final Set<Class<?>> TYPES = Set.of(Etcd.class, EtcdCluster.class, EtcdMember.class, EtcdClock.class);
  private static final Set<String> SPRING_INJECTION =
      Set.of(
          "org.springframework.beans.factory.annotation.Autowired",
          "org.springframework.beans.factory.annotation.Qualifier", "jakarta.inject.Inject");

  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  /// Drops the cluster of this thread's previous instance. It is still open if that instance's test did not run.
  @Override
  public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext context) {
    LazyCluster previous = store(context).remove(Thread.currentThread(), LazyCluster.class);
    if (previous != null) {
      previous.close();
    }
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    ClusterScope scope = ClusterScope.of(context);
    if (scope.isPerClass()) {
      abortWithoutClock(scope);
    }
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    ClusterScope scope = ClusterScope.of(context);
    LazyCluster ofConstructor = store(context).get(Thread.currentThread(), LazyCluster.class);
    if (ofConstructor != null) {
      store(context).put(context.getUniqueId(), ofConstructor);
    }
    abortWithoutClock(scope);
    if (ofConstructor != null && (scope.isPerClass() || !ofConstructor.spec().equals(scope.spec()))) {
      throw new ExtensionConfigurationException(
          "the constructor received a cluster with the settings of its class, but this test has its own @EtcdTest or"
              + " asks for the EtcdClock: receive the cluster in a @BeforeEach method, or use JUnit 5.12 or newer");
    }
  }

  private static void abortWithoutClock(ClusterScope scope) {
    if (scope.spec().hasManualClock() && !ServerChoice.of(scope.owner()).hasManualClock()) {
      throw new TestAbortedException(ServerChoice.NO_MANUAL_CLOCK);
    }
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return TYPES.contains(parameter.getParameter().getType())
        && !isForSpring(parameter.getParameter())
        && !isForSpring(parameter.getDeclaringExecutable());
  }

  /// JUnit fails a test if two extensions resolve one parameter. Spring's annotations can be on other annotations.
  private static boolean isForSpring(AnnotatedElement element) {
    return Stream.of(element.getAnnotations())
        .flatMap(direct -> Stream.concat(Stream.of(direct), Stream.of(direct.annotationType().getAnnotations())))
        .anyMatch(annotation -> SPRING_INJECTION.contains(annotation.annotationType().getName()));
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    ClusterScope scope = ClusterScope.of(context);
    Class<?> type = parameter.getParameter().getType();
    if (type == EtcdMember.class && scope.spec().members() > 1) {
      throw new ParameterResolutionException(
          "an EtcdMember parameter needs a cluster of one member: ask for the EtcdCluster, and call its members() or"
              + " leader()");
    }
    Object key = storeKey(scope, parameter);
    if (type == EtcdClock.class && !scope.spec().hasManualClock()) {
      throw new ParameterResolutionException(
          "the cluster runs in real time, so it has no EtcdClock: set @EtcdTest(manualClock = true)");
    }
    EtcdCluster cluster = stored(scope, key).get();
    if (type == Etcd.class) {
      return cluster.client();
    }
    if (type == EtcdMember.class) {
      return cluster.members().get(0);
    }
    return type == EtcdClock.class ? new EtcdClock(cluster) : cluster;
  }

  private static Object storeKey(ClusterScope scope, ParameterContext parameter) {
    ExtensionContext owner = scope.owner();
    boolean isConstructor = parameter.getDeclaringExecutable() instanceof Constructor;
    boolean isStatic = !isConstructor && parameter.getTarget().isEmpty();
    if (scope.isPerClass() || (owner.getTestMethod().isPresent() && !isStatic)) {
      return owner.getUniqueId();
    }
    if (isConstructor && owner.getTestInstanceLifecycle().orElse(null) == TestInstance.Lifecycle.PER_METHOD) {
      return Thread.currentThread();
    }
    throw new ParameterResolutionException(
        parameter.getDeclaringExecutable().getName()
            + " runs outside a test, but each test has its own cluster: receive the cluster in a @BeforeEach method,"
            + " or share one cluster with @EtcdTest(perClass = true)");
  }

  /// Synchronized, because parallel tests can share the store of their class.
  private static synchronized LazyCluster stored(ClusterScope scope, Object key) {
    ExtensionContext.Store store = store(scope.owner());
    LazyCluster cluster = store.get(key, LazyCluster.class);
    if (cluster == null) {
      cluster = new LazyCluster(ServerChoice.of(scope.owner()), scope.spec());
      store.put(key, cluster);
    }
    return cluster;
  }

  private static ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(ExtensionContext.Namespace.create(EtcdExtension.class));
  }
}

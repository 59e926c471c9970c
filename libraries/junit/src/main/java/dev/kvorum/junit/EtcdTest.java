package dev.kvorum.junit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/// Gives each test an empty etcd cluster, and closes the cluster after the test.
///
/// A test method, its `@BeforeEach` and `@AfterEach` methods and the constructor share the cluster. They receive it as
/// parameters of these types:
///
/// - [dev.kvorum.client.Etcd]: a client of all members;
/// - [EtcdCluster]: the endpoints and the members;
/// - [EtcdMember]: the member of a cluster that has only one;
/// - [EtcdClock]: a manual clock. A test that does not ask for the clock runs in real time.
///
/// A parameter with Spring's `@Autowired` is left to Spring.
///
/// On a class, the annotation also applies to subclasses and `@Nested` classes. The annotation nearest to the test
/// applies alone: attributes are not merged. A method still needs `@Test`, `@ParameterizedTest` or the like.
///
/// The configuration parameter or system property `kvorum.junit.server` chooses where the members run:
///
/// - `embedded`: in the test's JVM. This is the default on Java 21 and newer.
/// - `child`: in one child JVM for all tests. This is the default on Java 17 to 20. `kvorum.junit.java` can name the
///   home of the Java to use.
/// - The path of `etcd`, Kvorum's `bin/etcd` or a release archive: one process for each member.
///
/// A test that needs a feature which the chosen server lacks is aborted, as by a failed assumption.
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@ExtendWith(EtcdExtension.class)
public @interface EtcdTest {
  /// The number of members.
  int members() default 1;

  /// etcd's flags for every member, each as `--name=value`. Names, directories and URLs cannot be set.
  String[] flags() default {};

  /// Whether the clock is manual even if no parameter has the type [EtcdClock].
  boolean manualClock() default false;

  /// Whether all tests of the class share one cluster, which `@BeforeAll` and `@AfterAll` methods can receive too.
  /// Keys and faults then remain from one test to the next.
  boolean perClass() default false;
}

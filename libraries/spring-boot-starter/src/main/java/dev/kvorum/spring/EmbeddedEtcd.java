package dev.kvorum.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.test.context.TestPropertySource;

/// Gives the application context of a Spring test its own etcd cluster. The test needs `dev.kvorum:junit`.
///
/// ```java
/// @SpringBootTest
/// @EmbeddedEtcd(keys = "config/reports/report/title=Sales")
/// class ReportsTest {
///   @Autowired Etcd etcd;
/// }
/// ```
///
/// The client and the imports use the cluster through [EtcdConnectionDetails]. The bean `EtcdCluster` has the members
/// and their faults. The cluster ends with the context, so tests that share a cached context also share its keys.
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Inherited
@TestPropertySource(properties = ImportReader.DEFERRED + "=true")
public @interface EmbeddedEtcd {
  /// Stored before the application starts, each as `key=value`. `etcd.namespace` applies to them.
  String[] keys() default {};

  /// The number of members.
  int members() default 1;

  /// etcd's flags for every member, each as `--name=value`.
  String[] flags() default {};
}

/// An etcd server or cluster for each JUnit test, with faults and a clock that the test controls.
///
/// ```java
/// @EtcdTest(members = 3)
/// class FailoverTest {
///   @Test
///   void keysSurviveTheLeader(Etcd etcd, EtcdCluster cluster) {
///     etcd.keys().put("greeting", "hello");
///     cluster.leader().kill();
///     assertEquals("hello", etcd.keys().get("greeting").orElseThrow().text());
///   }
/// }
/// ```
///
/// Start at [EtcdTest]. The package needs Java 17, and JUnit Jupiter 5.10 or newer.
@NullMarked
package dev.kvorum.junit;

import org.jspecify.annotations.NullMarked;

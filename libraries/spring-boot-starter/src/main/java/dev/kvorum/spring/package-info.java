/// etcd for Spring Boot: a client bean, configuration from etcd, a health indicator, metrics, locks and leaders.
///
/// ```properties
/// etcd.endpoints=etcd-1:2379,etcd-2:2379,etcd-3:2379
/// spring.config.import=etcd:config/reports/
/// ```
///
/// Start at [EtcdAutoConfiguration], [LiveProperties], [EtcdLockRegistry], [EtcdLeaderInitiator] and [EmbeddedEtcd].
@NullMarked
package dev.kvorum.spring;

import org.jspecify.annotations.NullMarked;

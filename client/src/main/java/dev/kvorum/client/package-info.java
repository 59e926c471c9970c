/// A client for etcd, theirs or ours, on Java 17 and with nothing but the JDK.
///
/// ```java
/// try (Etcd etcd = Etcd.connect("localhost:2379")) {
///   Keys keys = etcd.keys();
///   keys.put("jobs/1", "new");
///   for (KeyValue job : keys.get(KeyRange.prefix("jobs/")).keyValues()) {
///     System.out.println(job.key() + " is " + job.text());
///   }
///
///   // one takes the job, whoever else tries
///   TxnResult taken =
///       keys.run(
///           Txn.when(Condition.value("jobs/1", Relation.EQUAL, "new"))
///               .then(Put.of("jobs/1", "mine"))
///               .otherwise(Get.of("jobs/1")));
///
///   // all changes, each once, across restarts and elections
///   try (Watch watch = etcd.watch(KeyRange.prefix("jobs/"))) {
///     for (Event event : watch.next().events()) {
///       System.out.println(event.kind() + " " + event.key());
///     }
///   }
///
///   // a key that goes when this process does, and a lock that nobody holds for longer
///   try (Lease lease = etcd.leases().keep(Duration.ofSeconds(10))) {
///     keys.run(Put.of("workers/7", "here").lease(lease));
///     try (Lock lock = etcd.lock("locks/reports", lease)) { // the lock owns all keys under locks/reports/
///       lock.lost().thenRun(this::stopWriting);
///       keys.run(Txn.when(lock.isMine()).then(Put.of("reports/today", "done")));
///     }
///   }
/// }
/// ```
///
/// Calls wait for their answer and can be interrupted; they suit virtual threads where there are some.
/// [Keys#submit] gives a future instead.
///
/// The client renews leases and reports lost locks on its own threads, never on the common pool. [Lock] describes what
/// a lock guarantees. A [Watch] that cannot report every change ends with a [CompactedException] or a
/// [RestoredException].
///
/// What became of a request is one of three: it was **done**, and there is a result; it was **not done**
/// ([NotDoneException]); or nobody can say ([UnknownOutcomeException]), which only a write can end with.
///
/// Start at [Etcd]. Operations on keys are [Get], [Put], [Delete] and [Txn].
@NullMarked
package dev.kvorum.client;

import org.jspecify.annotations.NullMarked;

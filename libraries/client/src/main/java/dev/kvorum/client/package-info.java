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
/// a lock guarantees. A [Watch] that has missed changes because of a compaction ends with a [CompactedException].
/// etcd's `grpc-proxy` passes on only the server's periodic progress notifications (every 10 minutes by default).
/// Behind it, a watch without events can end in that way when it reconnects after a compaction, though it has missed
/// nothing. That proxy also gives no sign that a watch is on a frozen member.
///
/// A watch ends with a [RestoredException] if the cluster has another ID or a lower revision than before. To find a
/// restored cluster that has already passed its revision, a watch reads its range when it begins, and compares before
/// it resumes on a new stream. The comparison covers the number of keys, the revisions of the first 256 keys, and the
/// value of one recently changed key. It cannot find a restore in these cases:
///
/// - The range differs only in other ways, or only before the watch's revision.
/// - The revision is compacted, the user may no longer read the range, or the first read had not succeeded yet.
/// - The stream stays open during the restore, as it can behind a gRPC proxy.
/// - The watch has a filter, and the range differs only after its last read. Such a watch reads again after events, at
///   most every 30 seconds.
///
/// So restore with `--bump-revision` and `--mark-compacted`. Then watches end with a [CompactedException].
///
/// What became of a request is one of three: it was **done**, and there is a result; it was **not done**
/// ([NotDoneException]); or nobody can say ([UnknownOutcomeException]), which only a write can end with.
///
/// Start at [Etcd]. Operations on keys are [Get], [Put], [Delete] and [Txn].
@NullMarked
package dev.kvorum.client;

import org.jspecify.annotations.NullMarked;

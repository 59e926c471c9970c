/// A client for etcd and Kvorum that needs Java 17 and no other library.
///
/// Start at [Etcd]. Operations on keys are [Get], [Put], [Delete] and [Txn]. The guide is `docs/java/client.md` in
/// Kvorum's repository.
///
/// A request has one of three outcomes. It was done, and there is a result. It was not done ([NotDoneException]). Or
/// the outcome is unknown ([UnknownOutcomeException]), which can happen only to a write.
@NullMarked
package dev.kvorum.client;

import org.jspecify.annotations.NullMarked;

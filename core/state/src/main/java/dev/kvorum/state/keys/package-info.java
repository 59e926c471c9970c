/// The keys: etcd's multi-version store.
///
/// Starting points: [KvStore] for writes, [KvView] for reads. Underneath, [KeyIndex] knows which revisions each key
/// has, the backend's memtables and bolt hold the values by revision, and [KvState] reads through all three.
/// [Compaction] removes old revisions.
///
/// Reading order: [KeyEntry] (one key's history), `Node` and [KeyIndex] (all keys), `RangeQuery`.
@NullMarked
package dev.kvorum.state.keys;

import org.jspecify.annotations.NullMarked;

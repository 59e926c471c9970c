/// Watches: a watcher is a cursor with a filter on the history of the store.
///
/// Start at [WatchHub]. Its promises are etcd's: ordered, unique, reliable, atomic, resumable, bookmarkable.
@NullMarked
package dev.kvorum.member.watch;

import org.jspecify.annotations.NullMarked;

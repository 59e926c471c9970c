/// Tells logs of different histories apart, which Raft cannot (ADR 23).
///
/// A cluster that starts on old copies of its volumes uses terms and indexes a second time.
@NullMarked
package dev.kvorum.healing.log;

import org.jspecify.annotations.NullMarked;

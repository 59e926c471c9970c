/// Our bytes and wire against other people's programs.
///
/// [JetcdTest] uses the Java client jetcd. It starts `bin/etcd` as a process and uses no class of the server.
/// The comparisons with the real etcd, its tools and its client are the Go tests under `interop/go`.
@NullMarked
package dev.kvorum.interop;

import org.jspecify.annotations.NullMarked;

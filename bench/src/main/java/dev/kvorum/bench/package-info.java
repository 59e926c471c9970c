/// Load against running servers, from a process of its own. Kvorum and another etcd are measured in turns on the same
/// machine. Start at [Main]; `bench/README.md` has the commands.
///
/// All benchmarks share three packages: `measure` uses `load`, and both use `grpc`. Each other package has the
/// benchmarks of one subject.
@NullMarked
package dev.kvorum.bench;

import org.jspecify.annotations.NullMarked;

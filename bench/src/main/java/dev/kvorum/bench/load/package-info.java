/// The requests and clients that several benchmarks use: closed loops ([Load]), a fixed rate ([SteadyPuts]), a fixed
/// number ([Batch]), and etcd's Go client ([GoClient]).
@NullMarked
package dev.kvorum.bench.load;

import org.jspecify.annotations.NullMarked;

/// A lean gRPC client on one selector thread, so that on a small machine the processor time goes to the server under
/// test. Start at [LoadLoop].
@NullMarked
package dev.kvorum.bench.grpc;

import org.jspecify.annotations.NullMarked;

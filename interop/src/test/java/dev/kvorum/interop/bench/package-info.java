/// The measured side of `bench/client`. [dev.kvorum.interop.bench.ClientProcess] starts one client library in a JVM.
@NullMarked
package dev.kvorum.interop.bench;

import org.jspecify.annotations.NullMarked;

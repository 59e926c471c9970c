/// The workloads and judges of `tests/recipe-faults`, against processes of etcd.
@NullMarked
package dev.kvorum.interop.recipefaults;

import org.jspecify.annotations.NullMarked;

/// What all benchmarks share: the [Sides] take turns in [Rounds], each on a [MeasuredCluster], and give [Figures].
@NullMarked
package dev.kvorum.bench.measure;

import org.jspecify.annotations.NullMarked;

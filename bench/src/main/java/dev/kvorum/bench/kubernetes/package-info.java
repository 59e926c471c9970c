/// The traffic of Kubernetes' API servers: [Kubernetes] and [KubeLarge].
@NullMarked
package dev.kvorum.bench.kubernetes;

import org.jspecify.annotations.NullMarked;

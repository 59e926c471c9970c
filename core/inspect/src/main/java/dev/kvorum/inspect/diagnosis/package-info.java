/// The health of the cluster.
@NullMarked
package dev.kvorum.inspect.diagnosis;

import org.jspecify.annotations.NullMarked;

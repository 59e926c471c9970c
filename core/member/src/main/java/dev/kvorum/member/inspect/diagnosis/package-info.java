/// The health of the cluster.
@NullMarked
package dev.kvorum.member.inspect.diagnosis;

import org.jspecify.annotations.NullMarked;

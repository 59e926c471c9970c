/// From a directory to the parts of a running member: start at [Bootstrap].
@NullMarked
package dev.kvorum.member.bootstrap;

import org.jspecify.annotations.NullMarked;

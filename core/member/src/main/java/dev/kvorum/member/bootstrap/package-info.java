/// Opens a data directory and builds the parts of a running member. Start at [Bootstrap].
@NullMarked
package dev.kvorum.member.bootstrap;

import org.jspecify.annotations.NullMarked;

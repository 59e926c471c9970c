/// Files of lines, for the audit log and the log of the process: rotation, and a writer that never blocks its caller.
@NullMarked
package dev.kvorum.node.log;

import org.jspecify.annotations.NullMarked;

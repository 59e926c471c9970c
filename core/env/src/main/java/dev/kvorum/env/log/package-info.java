/// The parts of a log line that the server and the tools format in the same way, and a limit on lines.
@NullMarked
package dev.kvorum.env.log;

import org.jspecify.annotations.NullMarked;

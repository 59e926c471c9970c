/// Passes the log lines of embedded members to the logging of the application.
@NullMarked
package dev.kvorum.embed.log;

import org.jspecify.annotations.NullMarked;

/// Passes the log lines of embedded members to the logging of the application.
///
/// The server's modules and Netty log through SLF4J. The published jar has its own relocated copy of SLF4J's
/// interfaces, in which [Loggers] replaces `LoggerFactory`. Before the relocation, as in `mvn test`, they use the SLF4J
/// of the class path, and this package has no effect.
@NullMarked
package dev.kvorum.embed.log;

import org.jspecify.annotations.NullMarked;

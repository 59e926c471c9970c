/// Streaming HTTP. Start at [HttpHandler] for requests, and at [HttpConnection] for the handling of a connection.
@NullMarked
package dev.kvorum.server.http;

import org.jspecify.annotations.NullMarked;

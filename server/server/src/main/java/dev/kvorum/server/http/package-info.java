/// HTTP, in pieces: requests that are answered as they come, answers that never end. Start at [HttpHandler], and at
/// [HttpConnection] for how a connection is kept.
@NullMarked
package dev.kvorum.server.http;

import org.jspecify.annotations.NullMarked;

/// The server side of HTTP/2 (RFC 9113), without any knowledge of what the requests mean.
///
/// Netty parses the frames and decodes HPACK. This package has the streams, flow control, keepalive and the output.
///
/// - Input: [Http2Connection] reads, `FrameDispatcher` checks each frame against the connection's state, and
///   `StreamInput` passes the data to the stream's [StreamListener].
/// - Output: `StreamOutput` writes frames at once or waits for its turn in `SendScheduler`. `FrameWriter` collects the
///   frames of all streams in one batch, and `Flusher` writes the batch to the socket.
///
/// Everything belongs to the event loop of the connection, unless a method says otherwise.
@NullMarked
package dev.kvorum.server.http2;

import org.jspecify.annotations.NullMarked;

package dev.kvorum.server.tls;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;

/// The server's side of one TLS handshake. Netty's handler would let BoringSSL sign on the connection's loop, so this
/// class drives the engine, and the handler gets it only when the handshake is complete. One thread at a time.
final class ServerHandshake {
  /// More than a record of the largest size, encrypted or not.
  private static final int RECORD_BYTES = 17 << 10;

  /// The room for the output of a usual step.
  static final int OUTPUT_BYTES = 24 << 10;

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final SSLEngine engine;
  private HandshakeStatus status = HandshakeStatus.NEED_UNWRAP;

  ServerHandshake(SSLEngine engine) {
    this.engine = engine;
  }

  SSLEngine engine() {
    return engine;
  }

  boolean isComplete() {
    return status == HandshakeStatus.FINISHED || status == HandshakeStatus.NOT_HANDSHAKING;
  }

  /// Goes on until the handshake is complete or needs more input. It leaves in `input` what it has not used.
  ///
  /// @param output gets the bytes for the client; after a failure, the alert
  void advance(ByteBuf input, ByteBuf output) throws IOException {
    try {
      boolean hasInput = true;
      while (hasInput && !isComplete()) {
        hasInput = tryStep(input, output);
      }
    } catch (SSLException failure) {
      try {
        wrap(output);
      } catch (SSLException noAlert) {
        // the engine only repeats the failure
      }
      throw failure;
    }
  }

  /// @return false if the engine needs more input
  private boolean tryStep(ByteBuf input, ByteBuf output) throws IOException {
    if (status == HandshakeStatus.NEED_TASK) {
      for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
        task.run();
      }
      status = engine.getHandshakeStatus();
      return true;
    }
    SSLEngineResult result = status == HandshakeStatus.NEED_WRAP ? wrap(output) : unwrap(input, output);
    status = result.getHandshakeStatus();
    if (result.getStatus() == Status.BUFFER_OVERFLOW) {
      throw new SSLException("oversized record received");
    }
    if (result.getStatus() == Status.CLOSED && status != HandshakeStatus.NEED_WRAP) {
      throw new ClosedChannelException();
    }
    return result.getStatus() != Status.BUFFER_UNDERFLOW || status != HandshakeStatus.NEED_UNWRAP;
  }

  private SSLEngineResult wrap(ByteBuf output) throws SSLException {
    SSLEngineResult result = engine.wrap(NOTHING, room(output));
    output.writerIndex(output.writerIndex() + result.bytesProduced());
    return result;
  }

  /// An engine wants room for the record's data, although a handshake has none.
  private SSLEngineResult unwrap(ByteBuf input, ByteBuf output) throws SSLException {
    // BoringSSL reports the end of the handshake only in the call after its last record, which must not take data.
    SSLEngineResult result = engine.unwrap(NOTHING, room(output));
    if (result.getHandshakeStatus() == HandshakeStatus.NEED_UNWRAP && input.isReadable()) {
      result = engine.unwrap(input.nioBuffer(), room(output));
    }
    input.skipBytes(result.bytesConsumed());
    if (result.bytesProduced() > 0) {
      throw new SSLException("application data during the handshake");
    }
    return result;
  }

  private static ByteBuffer room(ByteBuf output) {
    return output.ensureWritable(RECORD_BYTES).nioBuffer(output.writerIndex(), RECORD_BYTES);
  }
}

package dev.kvorum.server.tls;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.Map;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/// The server's side of one TLS handshake. Netty's handler would let BoringSSL sign on the connection's loop, so this
/// class drives the engine, and the handler gets it only when the handshake is complete. One thread at a time.
final class ServerHandshake {
  /// More than a record of the largest size, encrypted or not.
  private static final int RECORD_BYTES = 17 << 10;

  /// The room for the output of a usual step.
  static final int OUTPUT_BYTES = 24 << 10;

  /// An alert is a record of this type, whose header ends with the length 2. Its last byte is the alert's number.
  private static final byte ALERT_RECORD = 21;

  private static final int ALERT_BYTES = 7;

  /// RFC 8446, section 6.
  private static final Map<Integer, String> CERTIFICATE_ALERTS =
      Map.of(
          42, "bad_certificate", 43, "unsupported_certificate", 44, "certificate_revoked", 45, "certificate_expired",
          46, "certificate_unknown", 48, "unknown_ca", 51, "decrypt_error");

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  /// The handshake whose engine runs on this thread. An engine calls its trust manager on the same thread.
  private static final ThreadLocal<@Nullable ServerHandshake> ADVANCING = new ThreadLocal<>();

  private final SSLEngine engine;
  private HandshakeStatus status = HandshakeStatus.NEED_UNWRAP;
  private boolean hasCheckedClient;

  ServerHandshake(SSLEngine engine) {
    this.engine = engine;
  }

  SSLEngine engine() {
    return engine;
  }

  boolean isComplete() {
    return status == HandshakeStatus.FINISHED || status == HandshakeStatus.NOT_HANDSHAKING;
  }

  /// For the trust manager, when it has accepted a chain.
  static void noteAcceptedChain() {
    ServerHandshake current = ADVANCING.get();
    if (current != null) {
      current.hasCheckedClient = true;
    }
  }

  /// False if the engine has resumed a session, or has asked for no certificate.
  boolean hasCheckedClient() {
    return hasCheckedClient;
  }

  /// Goes on until the handshake is complete or needs more input. It leaves in `input` what it has not used.
  ///
  /// @param output gets the bytes for the client; after a failure, the alert
  void advance(ByteBuf input, ByteBuf output) throws IOException {
    ADVANCING.set(this);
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
    } finally {
      ADVANCING.remove();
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
    ByteBuffer room = room(output);
    SSLEngineResult result = engine.unwrap(NOTHING, room);
    if (result.getHandshakeStatus() == HandshakeStatus.NEED_UNWRAP && input.isReadable()) {
      failOnPlainAlert(input);
      result = engine.unwrap(input.nioBuffer(), room);
    }
    input.skipBytes(result.bytesConsumed());
    if (result.bytesProduced() > 0) {
      throw new SSLException("application data during the handshake");
    }
    return result;
  }

  /// With TLS 1.3, OpenSSL refuses a certificate in an alert that is not encrypted, which the engines take for damage.
  private static void failOnPlainAlert(ByteBuf input) throws SSLException {
    int at = input.readerIndex();
    if (input.readableBytes() >= ALERT_BYTES && input.getByte(at) == ALERT_RECORD && input.getShort(at + 3) == 2) {
      String name = CERTIFICATE_ALERTS.get((int) input.getByte(at + ALERT_BYTES - 1));
      if (name != null) {
        throw new SSLException("Received fatal alert: " + name); // as the JDK says it
      }
    }
  }

  private static ByteBuffer room(ByteBuf output) {
    return output.ensureWritable(RECORD_BYTES).nioBuffer(output.writerIndex(), RECORD_BYTES);
  }
}

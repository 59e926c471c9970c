package dev.kvorum.server.http;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLException;

/// Encrypts for a [DirectOutput], with the engine of the connection's TLS handler. An engine lets one thread encrypt
/// while another decrypts. Not thread-safe.
///
/// The handler itself sends a record only to close the connection or to answer a request for new keys, which members
/// never make. If such a record overtakes one of these, the peer's check fails, and the peer connects again.
final class TlsRecords {
  private static final int INITIAL_BYTES = 2 << 10;

  private final SSLEngine engine;
  private ByteBuffer records = ByteBuffer.allocate(INITIAL_BYTES);

  /// @param engine after its handshake
  TlsRecords(SSLEngine engine) {
    this.engine = engine;
  }

  /// The result is valid until the next call.
  ///
  /// @throws SSLException also if the engine is closed
  ByteBuffer encrypt(ByteBuffer plain) throws SSLException {
    records.clear();
    while (plain.hasRemaining()) {
      SSLEngineResult result = engine.wrap(plain, records);
      if (result.getStatus() == SSLEngineResult.Status.BUFFER_OVERFLOW) {
        records = ByteBuffer.allocate(2 * records.capacity()).put(records.flip());
      } else if (result.getStatus() != SSLEngineResult.Status.OK || result.bytesProduced() == 0) {
        throw new SSLException("the connection takes no data: " + result);
      }
    }
    return records.flip();
  }
}

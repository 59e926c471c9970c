package dev.kvorum.bench.grpc;

import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLParameters;

/// A connection over TLS that has agreed on HTTP/2.
final class TlsWire implements Wire {
  /// Several records, as a Go client reads them.
  private static final int NET_BYTES = 64 << 10;

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private final SocketChannel channel;
  private final SSLEngine engine;
  /// What came and is not decrypted yet: less than a record, between two reads.
  private final ByteBuffer in = ByteBuffer.allocate(NET_BYTES);
  /// What is encrypted and has not gone out yet. Ready to be written to the socket.
  private final ByteBuffer out = ByteBuffer.allocate(NET_BYTES).flip();

  TlsWire(SocketChannel channel, SSLContext context) {
    this.channel = channel;
    this.engine = context.createSSLEngine();
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setApplicationProtocols(new String[] {"h2"});
    parameters.setCipherSuites(new String[] {"TLS_AES_128_GCM_SHA256"}); // a Go client's first choice
    engine.setSSLParameters(parameters);
  }

  /// The handshake, on a channel that still blocks.
  @Override
  public void begin() throws IOException {
    ByteBuffer none = ByteBuffer.allocate(NET_BYTES);
    engine.beginHandshake();
    for (HandshakeStatus status = engine.getHandshakeStatus();
        status != HandshakeStatus.NOT_HANDSHAKING;
        status = engine.getHandshakeStatus()) {
      switch (status) {
        case NEED_TASK -> engine.getDelegatedTask().run();
        case NEED_WRAP -> {
          encrypt(NOTHING);
          channel.write(out);
        }
        default -> readOn(none);
      }
    }
    if (!engine.getApplicationProtocol().equals("h2")) {
      throw new IOException("the server does not speak HTTP/2 over TLS");
    }
  }

  private void readOn(ByteBuffer none) throws IOException {
    if (decrypt(none) == Status.BUFFER_UNDERFLOW && channel.read(in) < 0) {
      throw new EOFException("the server closed the connection during the handshake");
    }
  }

  private Status decrypt(ByteBuffer to) throws IOException {
    in.flip();
    try {
      return engine.unwrap(in, to).getStatus();
    } finally {
      in.compact();
    }
  }

  @Override
  public int read(ByteBuffer to) throws IOException {
    int before = to.position();
    int count = channel.read(in);
    Status status = Status.OK;
    while (status == Status.OK && in.position() > 0) {
      status = decrypt(to);
      if (engine.getHandshakeStatus() == HandshakeStatus.NEED_TASK) {
        engine.getDelegatedTask().run();
      }
    }
    return (count < 0 || status == Status.CLOSED) && to.position() == before ? -1 : to.position() - before;
  }

  @Override
  public int write(ByteBuffer from) throws IOException {
    int before = from.position();
    boolean hasRoom = true;
    while (hasRoom && from.hasRemaining()) {
      hasRoom = encrypt(from);
    }
    channel.write(out);
    return from.position() - before;
  }

  /// One record. @return false when there is no room until more has gone out
  private boolean encrypt(ByteBuffer from) throws IOException {
    out.compact();
    try {
      return engine.wrap(from, out).getStatus() == Status.OK;
    } finally {
      out.flip();
    }
  }

  @Override
  public boolean isFlushed() {
    return !out.hasRemaining();
  }
}

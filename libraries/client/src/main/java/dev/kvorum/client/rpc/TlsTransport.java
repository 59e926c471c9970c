package dev.kvorum.client.rpc;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketImpl;

/// The socket below TLS. It leaves the report of a broken connection to the next read.
///
/// A server that refuses a certificate sends an alert and closes the connection while the client still writes. After a
/// failed write, the JDK would close the socket without reading that alert, and the cause would be `Broken pipe`.
final class TlsTransport extends Socket {
  private final Socket plain;

  TlsTransport(Socket plain) throws SocketException {
    super((SocketImpl) null);
    this.plain = plain;
  }

  @Override
  public InputStream getInputStream() throws IOException {
    return plain.getInputStream();
  }

  @Override
  public OutputStream getOutputStream() throws IOException {
    OutputStream out = plain.getOutputStream();
    return new OutputStream() {
      private boolean isBroken;

      @Override
      public void write(int one) {
        write(new byte[] {(byte) one}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) {
        try {
          if (!isBroken) {
            out.write(bytes, offset, length);
          }
        } catch (IOException e) {
          isBroken = true;
        }
      }
    };
  }

  @Override
  public int getPort() {
    return plain.getPort();
  }

  @Override
  public boolean isConnected() {
    return true;
  }

  @Override
  public boolean isClosed() {
    return plain.isClosed();
  }

  @Override
  public void setSoTimeout(int millis) throws SocketException {
    plain.setSoTimeout(millis);
  }

  @Override
  public int getSoTimeout() throws SocketException {
    return plain.getSoTimeout();
  }

  @Override
  public void close() throws IOException {
    plain.close();
  }
}

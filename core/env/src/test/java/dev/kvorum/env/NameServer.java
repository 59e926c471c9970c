package dev.kvorum.env;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/// A name server on the loopback, whose test answers each question.
final class NameServer implements AutoCloseable {
  private static final int HEADER_BYTES = 12;
  private static final int RESPONSE = 0x8580;
  private static final int NO_SUCH_NAME = 3;

  private final DatagramSocket socket = new DatagramSocket(0, InetAddress.getLoopbackAddress());

  NameServer() throws SocketException {
    socket.setSoTimeout(30_000);
  }

  String url() {
    return "dns://127.0.0.1:" + socket.getLocalPort();
  }

  /// Waits for the next question, and answers with records of the type that it asks for.
  ///
  /// @param records the data of each record; none means that the name does not exist
  /// @return the name in the question, with its trailing dot
  String answer(List<byte[]> records) throws IOException {
    DatagramPacket packet = new DatagramPacket(new byte[512], 512);
    socket.receive(packet);
    ByteBuffer message = ByteBuffer.wrap(packet.getData()).position(HEADER_BYTES);
    StringBuilder name = new StringBuilder();
    for (int length = message.get(); length > 0; length = message.get()) {
      byte[] label = new byte[length];
      message.get(label);
      name.append(new String(label, StandardCharsets.US_ASCII)).append('.');
    }
    int typeAndClass = message.getInt();
    // the query becomes the response
    message.putShort(2, (short) (records.isEmpty() ? RESPONSE | NO_SUCH_NAME : RESPONSE));
    message.putShort(6, (short) records.size());
    for (byte[] data : records) {
      message.putShort((short) (0xc000 | HEADER_BYTES)).putInt(typeAndClass).putInt(60);
      message.putShort((short) data.length).put(data);
    }
    socket.send(new DatagramPacket(message.array(), message.position(), packet.getSocketAddress()));
    return name.toString();
  }

  @Override
  public void close() {
    socket.close();
  }
}

package dev.kvorum.interop.recipefaults;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A TCP relay in front of one member's peer port. It holds back all data from and to partitioned members.
///
/// Each of etcd's Raft requests names its sender in the header `X-PeerURLs`. A forwarded lease renewal does not, so a
/// partitioned follower still reaches the leader with renewals until it notices that it has no leader.
final class PeerRelay implements AutoCloseable {
  private static final Pattern SENDER = Pattern.compile("(?i)\r\nX-PeerURLs: (\\S+)");

  private final ServerSocket listener = new ServerSocket(0, 128, InetAddress.getLoopbackAddress());
  private final int memberPort;
  private final Consumer<String> awaitConnected;

  /// @param awaitConnected blocks while the member with that peer URL is partitioned
  PeerRelay(int memberPort, Consumer<String> awaitConnected) throws IOException {
    this.memberPort = memberPort;
    this.awaitConnected = awaitConnected;
    Thread.startVirtualThread(this::accept);
  }

  String url() {
    return "http://127.0.0.1:" + listener.getLocalPort();
  }

  private void accept() {
    try {
      while (true) {
        Socket caller = listener.accept();
        Thread.startVirtualThread(() -> serve(caller));
      }
    } catch (IOException e) {
      if (!listener.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void serve(Socket caller) {
    try (caller;
        Socket member = new Socket(InetAddress.getLoopbackAddress(), memberPort)) {
      AtomicReference<String> sender = new AtomicReference<>("");
      Thread.startVirtualThread(() -> forward(member, caller, sender));
      forward(caller, member, sender);
    } catch (IOException _) {
      // the member is down
    }
  }

  private void forward(Socket from, Socket to, AtomicReference<String> sender) {
    byte[] buffer = new byte[16 << 10];
    try (to) {
      to.setTcpNoDelay(true);
      for (int size = from.getInputStream().read(buffer); size >= 0; size = from.getInputStream().read(buffer)) {
        if ("".equals(sender.get())) {
          Matcher header = SENDER.matcher(new String(buffer, 0, size, StandardCharsets.ISO_8859_1));
          sender.compareAndSet("", header.find() ? header.group(1) : "");
        }
        awaitConnected.accept(url());
        awaitConnected.accept(sender.get());
        to.getOutputStream().write(buffer, 0, size);
      }
    } catch (IOException _) {
      // one side has left
    }
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}

package dev.kvorum.interop;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;

/// Ports for servers that are yet to be started, below those that the kernel gives to outgoing connections: one of
/// these must not take a port while its server is down.
public final class Ports {
  private static final int FIRST = 11_000;
  private static final int COUNT = 20_000;

  /// They are given out in turn: one that was given still looks free until its server listens.
  private static final AtomicInteger TURN = new AtomicInteger(new SplittableRandom().nextInt(COUNT));

  private Ports() {}

  /// One that nobody listens on at the loopback address.
  public static int free() {
    for (int i = 0; i < COUNT; i++) {
      int port = FIRST + TURN.getAndIncrement() % COUNT;
      try (ServerSocket socket = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
        return socket.getLocalPort();
      } catch (IOException e) {
        continue; // taken
      }
    }
    throw new IllegalStateException("no port is free");
  }
}

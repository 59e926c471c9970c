package dev.kvorum.server.peer;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpDeadlines;
import dev.kvorum.server.http.HttpFront;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.Entrance;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.server.net.Listener;
import dev.kvorum.testing.Ports;
import io.netty.channel.ChannelOption;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/// A port of the loopback on which a test answers. The port stays reserved after [#close].
final class TestPort implements AutoCloseable {
  /// Without a fixed size, Linux lets a receive buffer grow to 32 MiB.
  private static final int RECEIVE_BUFFER_BYTES = 1 << 20;

  private final Connections connections = Connections.unlimited();
  private final Listener listener;
  private volatile boolean isRefusing;

  TestPort(EventLoops loops) throws Exception {
    this(loops, new InetSocketAddress(InetAddress.getLoopbackAddress(), Ports.reserve()));
  }

  TestPort(EventLoops loops, InetSocketAddress address) throws Exception {
    listener = Listener.bind(address, loops, connections);
  }

  void serve(HttpHandler handler) {
    serve(Entrance.OPEN, handler);
  }

  void serve(Entrance entrance, HttpHandler handler) {
    long patience = TimeUnit.SECONDS.toNanos(30);
    HttpHandler gate =
        exchange -> {
          if (isRefusing) {
            exchange.answer(HttpAnswer.error(502, "Bad Gateway"));
          } else {
            handler.handle(exchange);
          }
        };
    HttpFront front = new HttpFront(gate, new MemoryBudget(1 << 30), HttpDeadlines.ofPeers(patience, patience));
    listener.serve(
        entrance,
        pipeline -> {
          pipeline.channel().config().setOption(ChannelOption.SO_RCVBUF, RECEIVE_BUFFER_BYTES);
          front.addTo(pipeline);
        });
  }

  /// Acts like a misconfigured proxy: new requests fail, and open streams go on.
  void refuseRequests(boolean refuses) {
    isRefusing = refuses;
  }

  InetSocketAddress address() {
    return listener.address();
  }

  GoUrl url() throws Exception {
    return GoUrl.parse("http://127.0.0.1:" + address().getPort());
  }

  @Override
  public void close() {
    listener.stop();
    connections.cutAll();
  }
}

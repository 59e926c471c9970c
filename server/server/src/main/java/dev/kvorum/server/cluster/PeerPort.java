package dev.kvorum.server.cluster;

import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerMonitor;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.request.Reply;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.net.Entrance;
import dev.kvorum.server.peer.PeerHeaders;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/// The handlers of the peer port.
///
/// It responds even before the member exists, if only with an error. Founders query each other at the start, and would
/// otherwise wait for each other's timeouts.
public final class PeerPort implements HttpHandler {
  private static final long SLOW_HANDSHAKE_MILLIS = 500;

  private final HttpHandler raft;
  private final AtomicLong unfinishedHandshakes = new AtomicLong();
  private volatile @Nullable PeerEndpoints questions;
  private volatile @Nullable PeerMethods whileStarting;

  /// @param raft serves `/raft` and what lies below
  public PeerPort(HttpHandler raft) {
    this.raft = raft;
  }

  /// The same entrance, which counts [#unfinishedHandshakes] until the member runs.
  public Entrance watching(Entrance entrance) {
    return (connection, serve) -> {
      if (questions != null) {
        entrance.admit(connection, serve);
        return;
      }
      Runnable count = unfinishedHandshakes::incrementAndGet;
      Future<?> timer = connection.eventLoop().schedule(count, SLOW_HANDSHAKE_MILLIS, TimeUnit.MILLISECONDS);
      entrance.admit(
          connection,
          () -> {
            timer.cancel(false);
            serve.run();
          });
    };
  }

  long unfinishedHandshakes() {
    return unfinishedHandshakes.get();
  }

  void serveWhileStarting(PeerMethods methods) {
    whileStarting = methods;
  }

  /// Starts to serve the member's endpoints.
  public void open(PeerService member) {
    questions = new PeerEndpoints(member);
  }

  /// A member without self-healing calls only for Raft. That, too, shows the starting member that a cluster exists.
  private static void announceCaller(PeerMethods starting, String urls) {
    if (!urls.isEmpty()) {
      StatusQuery query = StatusQuery.newBuilder().addAllCallerPeerUrls(List.of(urls.split(","))).build();
      starting.call(PeerMonitor.STATUS.name(), query.toByteArray(), Reply.of(status -> {}, why -> {}));
    }
  }

  @Override
  public void handle(HttpExchange exchange) {
    PeerEndpoints open = questions;
    PeerMethods starting = open == null ? whileStarting : null;
    String path = exchange.query().path();
    if (starting != null && path.startsWith(PeerEndpoints.METHODS)) {
      PeerEndpoints.call(exchange, starting::call);
    } else if (open == null) {
      if (starting != null) {
        announceCaller(starting, exchange.query().headers().get(PeerHeaders.URLS, ""));
      }
      exchange.answer(HttpAnswer.error(503, "this member is starting"));
    } else if (path.equals("/raft") || path.startsWith("/raft/")) {
      raft.handle(exchange);
    } else {
      open.handle(exchange);
    }
  }
}

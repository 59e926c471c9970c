package dev.kvorum.server.cluster;

import dev.kvorum.member.peer.PeerMethods;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpHandler;
import org.jspecify.annotations.Nullable;

/// All that other members want of this one.
///
/// It answers before there is a member, if only that there is none: founders ask each other who is there, and would
/// wait for each other's silence.
public final class PeerPort implements HttpHandler {
  private final HttpHandler raft;
  private volatile @Nullable PeerEndpoints questions;
  private volatile PeerMethods whileStarting = new PeerMethods();

  /// @param raft serves `/raft` and what lies below
  public PeerPort(HttpHandler raft) {
    this.raft = raft;
  }

  void serveWhileStarting(PeerMethods methods) {
    whileStarting = methods;
  }

  /// The member is there.
  public void open(PeerService member) {
    questions = new PeerEndpoints(member);
  }

  @Override
  public void handle(HttpExchange exchange) {
    PeerEndpoints open = questions;
    String path = exchange.query().path();
    if (open == null && path.startsWith(PeerEndpoints.METHODS)) {
      PeerEndpoints.call(exchange, whileStarting::call);
    } else if (open == null) {
      exchange.answer(HttpAnswer.error(503, "this member is starting"));
    } else if (path.equals("/raft") || path.startsWith("/raft/")) {
      raft.handle(exchange);
    } else {
      open.handle(exchange);
    }
  }
}

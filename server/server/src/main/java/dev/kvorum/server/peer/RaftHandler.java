package dev.kvorum.server.peer;

import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.server.http.HttpHandler;
import dev.kvorum.server.http.HttpQuery;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.schema.Version;
import io.netty.handler.codec.http.HttpHeaders;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Serves everything under `/raft` on the peer port.
///
/// An etcd member stops permanently when it is told that it was removed, so only a removed member gets that response.
final class RaftHandler implements HttpHandler {
  private static final Logger LOG = LoggerFactory.getLogger(RaftHandler.class);

  private final LocalEnd local;
  private final LongFunction<@Nullable PeerLink> links;
  private final BiConsumer<Long, List<String>> onStranger;

  /// @param links returns null for an ID that is not a known member
  /// @param onStranger receives the ID and URLs of an unknown member of this cluster
  RaftHandler(
      LocalEnd local, LongFunction<@Nullable PeerLink> links, BiConsumer<Long, List<String>> onStranger) {
    this.local = local;
    this.links = links;
    this.onStranger = onStranger;
  }

  @Override
  public void handle(HttpExchange exchange) {
    String path = exchange.query().path();
    switch (path) {
      case "/raft" -> post(exchange, () -> exchange.read(new MessageReceipt(local, exchange)));
      case "/raft/snapshot" -> post(exchange, () -> exchange.read(new DatabaseReceipt(local, exchange)));
      case "/raft/probing" -> exchange.answer(alive());
      default -> {
        if (path.startsWith("/raft/stream/")) {
          stream(exchange);
        } else {
          exchange.answer(HttpAnswer.notFound());
        }
      }
    }
  }

  private static HttpAnswer alive() {
    return HttpAnswer.plain(200, "{\"OK\":true,\"Now\":\"" + Instant.now() + "\"}\n");
  }

  private void post(HttpExchange exchange, Runnable receive) {
    HttpQuery query = exchange.query();
    if (!query.method().equals("POST")) {
      exchange.answer(HttpAnswer.methodNotAllowed("POST"));
      return;
    }
    exchange.answerWith(PeerHeaders.CLUSTER_ID, local.hexClusterId());
    String refusal = refusal(query.headers());
    if (refusal != null) {
      exchange.answer(HttpAnswer.error(412, refusal));
      return;
    }
    Long from = idOf(query.headers().get(PeerHeaders.FROM, ""));
    if (from != null) {
      meet(from, query.headers());
    }
    receive.run();
  }

  private void meet(long from, HttpHeaders headers) {
    String urls = headers.get(PeerHeaders.URLS, "");
    if (!urls.isEmpty() && links.apply(from) == null) {
      onStranger.accept(from, Arrays.asList(urls.split(",")));
    }
  }

  private static @Nullable Long idOf(String hex) {
    try {
      return MemberIds.ofHex(hex);
    } catch (NumberFormatException e) {
      return null;
    }
  }

  private @Nullable String refusal(HttpHeaders headers) {
    String refusal = PeerHeaders.refusal(headers, local.hexClusterId());
    if (refusal != null) {
      LOG.atWarn()
          .addKeyValue("local-member-id", local.hexId())
          .addKeyValue("local-member-cluster-id", local.hexClusterId())
          .addKeyValue("local-member-server-version", Version.SERVER)
          .addKeyValue("local-member-server-minimum-cluster-version", Version.OLDEST_PEER)
          .addKeyValue("remote-peer-server-name", headers.get(PeerHeaders.FROM, ""))
          .addKeyValue("remote-peer-server-version", headers.get(PeerHeaders.VERSION, ""))
          .addKeyValue("remote-peer-server-minimum-cluster-version", headers.get(PeerHeaders.MIN_CLUSTER_VERSION, ""))
          .addKeyValue("remote-peer-cluster-id", headers.get(PeerHeaders.CLUSTER_ID, ""))
          .log(
              refusal.equals(PeerHeaders.CLUSTER_ID_MISMATCH)
                  ? "request cluster ID mismatch"
                  : "failed version compatibility check");
    }
    return refusal;
  }

  // ---- Streams

  private void stream(HttpExchange exchange) {
    HttpQuery query = exchange.query();
    if (!query.isGet()) {
      exchange.answer(HttpAnswer.methodNotAllowed("GET"));
      return;
    }
    exchange.answerWith(PeerHeaders.CLUSTER_ID, local.hexClusterId());
    exchange.answerWith(PeerHeaders.VERSION, Version.SERVER.toString());
    String refusal = refusal(query.headers());
    if (refusal != null) {
      exchange.answer(HttpAnswer.error(412, refusal));
      return;
    }
    int slash = query.path().lastIndexOf('/');
    StreamKind kind = StreamKind.at(query.path().substring(0, slash));
    if (kind == null) {
      exchange.answer(HttpAnswer.error(404, "invalid path"));
      return;
    }
    Long from = idOf(query.path().substring(slash + 1));
    if (from == null) {
      exchange.answer(HttpAnswer.error(404, "invalid from"));
    } else if (local.member().isRemoved(from)) {
      warn(from, "rejected stream from remote peer because it was removed");
      exchange.answer(HttpAnswer.error(410, "removed member"));
    } else {
      // Old requests arrive after a pause or a cut. Each would replace the peer's present stream, and lose messages.
      exchange.unlessAbandoned(() -> attach(exchange, kind, from));
    }
  }

  private void attach(HttpExchange exchange, StreamKind kind, long from) {
    HttpHeaders headers = exchange.query().headers();
    PeerLink link = links.apply(from);
    if (link == null) {
      meet(from, headers);
      warn(from, "failed to find remote peer in cluster");
      exchange.answer(HttpAnswer.error(404, "error sender not found"));
    } else if (!local.hexId().equals(headers.get(PeerHeaders.TO))) {
      warn(from, "ignored streaming request; ID mismatch");
      exchange.answer(HttpAnswer.error(412, "to field mismatch"));
    } else {
      Runnable onLoss = link.attach(kind, exchange.begin(HttpAnswer.empty(200)), exchange.query().home());
      exchange.whenClosed(onLoss);
    }
  }

  private void warn(long from, String what) {
    LOG.atWarn()
        .addKeyValue("local-member-id", local.hexId())
        .addKeyValue("remote-peer-id-stream-handler", local.hexId())
        .addKeyValue("remote-peer-id-from", MemberIds.toHex(from))
        .addKeyValue("cluster-id", local.hexClusterId())
        .log(what);
  }
}

package dev.kvorum.server.peer;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.Cancellable;
import dev.kvorum.member.metrics.Counter;
import dev.kvorum.raft.Message;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.state.membership.MemberIds;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.http.DefaultHttpHeaders;
import io.netty.handler.codec.http.HttpHeaders;
import java.io.EOFException;
import java.io.IOException;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// An incoming stream that this member opens to a peer. It is reopened for as long as the link exists.
///
/// Owned by the client's loop.
final class DialledStream {
  private static final Logger LOG = LoggerFactory.getLogger(DialledStream.class);

  /// From the beginning of one attempt to the next.
  private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  private static final int REFUSAL_BYTES_MAX = 64 << 10;

  private final LocalEnd local;
  private final long remote;
  private final StreamKind kind;
  private final PeerClient client;
  private final UrlPicker urls;
  private final PeerStatus status;
  private final Counter receivedBytes;
  private final Consumer<Message> receiver;
  /// The URLs that refused the connection, since the last result of any other kind.
  private final Set<GoUrl> deserted = new HashSet<>();
  private Cancellable call = () -> {};
  private boolean stopped;

  DialledStream(
      LocalEnd local, long remote, StreamKind kind, PeerClient client, UrlPicker urls, PeerStatus status) {
    this.local = local;
    this.remote = remote;
    this.kind = kind;
    this.client = client;
    this.urls = urls;
    this.status = status;
    this.receiver = local::receive;
    this.receivedBytes = local.metrics().peerReceivedBytes.labels(MemberIds.toHex(remote));
  }

  void dial() {
    if (!stopped) {
      GoUrl url = urls.pick();
      PeerRequest request =
          PeerRequest.get(url, kind.pathFor(local.hexId()))
              .with(local.introduction())
              .with(PeerHeaders.TO, MemberIds.toHex(remote));
      call = client.open(request, local.settings().deadlines(), new Attempt(url));
    }
  }

  void stop() {
    stopped = true;
    call.cancel();
  }

  /// One attempt to open the stream.
  private final class Attempt implements AnswerReader {
    private final GoUrl url;
    private final long begunNanos = System.nanoTime();
    private final CompletableFuture<PeerAnswer> refusal = new CompletableFuture<>();
    private final WholeAnswer refused = new WholeAnswer(REFUSAL_BYTES_MAX, refusal, none -> {});
    private HttpHeaders headers = new DefaultHttpHeaders();
    private @Nullable StreamDecoder decoder; // set when the stream is established

    Attempt(GoUrl url) {
      this.url = url;
    }

    @Override
    public void head(int code, HttpHeaders fields) {
      headers = fields;
      if (code != 200) {
        refused.head(code, fields);
        return;
      }
      if (PeerHeaders.isTooOld(fields)) {
        giveUp(new IOException(PeerHeaders.INCOMPATIBLE_VERSION));
        return;
      }
      decoder = kind.decoder(remote, local.member().memberId(), local.streamedBytesMax());
      deserted.clear();
      status.reached();
      describe(LOG.atInfo()).log("established TCP streaming connection with remote peer");
    }

    @Override
    public boolean isStream() {
      return decoder != null;
    }

    @Override
    public void piece(ByteBuf piece, Runnable next) {
      if (decoder == null) {
        refused.piece(piece, next);
        if (refusal.isDone()) {
          giveUp(new IOException("a refusal without an end"));
        }
        return;
      }
      try {
        receivedBytes.add(piece.readableBytes());
        decoder.decode(piece, receiver);
        status.reached(); // even if another channel has failed
        next.run();
      } catch (WireFormatException e) {
        local.metrics().peerReceivedFailures.labels(MemberIds.toHex(remote)).increment();
        giveUp(e);
      } finally {
        piece.release();
      }
    }

    /// Abandons the rest of the response.
    private void giveUp(Exception why) {
      call.cancel();
      broken(new IOException(why.getMessage(), why));
    }

    @Override
    public void ended() {
      if (decoder != null) {
        broken(new EOFException("EOF"));
        return;
      }
      refused.ended();
      PeerAnswer answer = refusal.getNow(new PeerAnswer(0, headers, new byte[0]));
      broken(new IOException(reason(answer)));
      if (answer.status() == 410) {
        local.removed();
      }
    }

    private String reason(PeerAnswer answer) {
      return switch (answer.status()) {
        case 404 -> "peer " + MemberIds.toHex(remote) + " failed to find local node " + local.hexId();
        case 410 -> "the member has been permanently removed from the cluster";
        case 412 -> precondition(answer.text());
        default -> "unhandled http status " + answer.status();
      };
    }

    private String precondition(String text) {
      switch (text) {
        case PeerHeaders.INCOMPATIBLE_VERSION ->
            LOG.atWarn()
                .addKeyValue("local-member-id", local.hexId())
                .addKeyValue("remote-peer-id", MemberIds.toHex(remote))
                .addKeyValue("error", text)
                .log("request sent was ignored by remote peer due to server version incompatibility");
        case PeerHeaders.CLUSTER_ID_MISMATCH ->
            LOG.atWarn()
                .addKeyValue("remote-peer-id", MemberIds.toHex(remote))
                .addKeyValue("remote-peer-cluster-id", headers.get(PeerHeaders.CLUSTER_ID, ""))
                .addKeyValue("local-member-id", local.hexId())
                .addKeyValue("local-member-cluster-id", local.hexClusterId())
                .addKeyValue("error", text)
                .log("request sent was ignored by remote peer due to cluster ID mismatch");
        default -> LOG.atDebug().addKeyValue("error", text).log("request sent was ignored by remote peer");
      }
      return PostOutcome.precondition(text);
    }

    /// Only the next attempt shows whether the peer is unreachable. It may just have replaced the stream.
    @Override
    public void broken(IOException why) {
      if (decoder == null) {
        urls.failed(url);
        status.failed("dial", kind.toString(), why);
        lookWhetherEnded(url, why);
      } else {
        describe(LOG.atWarn()).addKeyValue("error", why.getMessage())
            .log("lost TCP streaming connection with remote peer");
        if (!(why instanceof EOFException)) {
          status.failed("read", kind.toString(), why);
        }
      }
      if (!stopped) {
        long pauseNanos = Math.max(0, begunNanos + RETRY_NANOS - System.nanoTime());
        client.loop().schedule(DialledStream.this::dial, pauseNanos, TimeUnit.NANOSECONDS);
      }
    }
  }

  /// A member whose addresses all refuse connections has stopped.
  private void lookWhetherEnded(GoUrl url, IOException why) {
    if (!DialFailure.isRefusal(why)) {
      deserted.clear();
    } else if (deserted.add(url) && deserted.containsAll(urls.all())) {
      local.ended(remote);
    }
  }

  private LoggingEventBuilder describe(LoggingEventBuilder line) {
    return line.addKeyValue("stream-reader-type", kind.toString())
        .addKeyValue("local-member-id", local.hexId())
        .addKeyValue("remote-peer-id", MemberIds.toHex(remote));
  }
}

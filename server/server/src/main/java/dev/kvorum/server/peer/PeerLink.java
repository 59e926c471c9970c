package dev.kvorum.server.peer;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.metrics.Counter;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.peer.SnapshotTransfer;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.http.HttpStream;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.membership.MemberIds;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// The link between this member and one peer.
///
/// Each side opens two streams and reads them. So this member writes to the streams that the peer has opened, and uses
/// POST requests while there are none. All outgoing requests run on one loop.
final class PeerLink {
  private static final Logger LOG = LoggerFactory.getLogger(PeerLink.class);

  /// The number of link heartbeats within one read timeout of the peer.
  private static final int BEATS = 3;

  private final LocalEnd local;
  private final long remote;
  private final PeerApis apis;
  private final PeerClient client;
  private final UrlPicker urls;
  private final PeerStatus status;
  private final Pipeline pipeline;
  private final DialledStream appendsIn;
  private final DialledStream messagesIn;
  private final Prober prober;
  private final AtomicReference<@Nullable AttachedStream> appendsOut = new AtomicReference<>();
  private final AtomicReference<@Nullable AttachedStream> messagesOut = new AtomicReference<>();
  private final Counter sentBytes;
  private volatile boolean stopped;

  /// @param loop for outgoing requests
  /// @param urls not empty
  PeerLink(LocalEnd local, long remote, List<GoUrl> urls, EventLoop loop, PeerApis apis) {
    this.local = local;
    this.remote = remote;
    this.apis = apis;
    this.client = new PeerClient(loop, local.settings().dialling());
    this.urls = new UrlPicker(urls);
    this.status = new PeerStatus(local.hexId(), hexId(), local.clock(), local.metrics());
    this.pipeline = new Pipeline(local, remote, client, this.urls, status);
    this.appendsIn = new DialledStream(local, remote, StreamKind.APPENDS, client, this.urls, status);
    this.messagesIn = new DialledStream(local, remote, StreamKind.MESSAGES, client, this.urls, status);
    this.prober = new Prober(local, remote, client, this.urls);
    this.sentBytes = local.metrics().peerSentBytes.labels(hexId());
  }

  private String hexId() {
    return MemberIds.toHex(remote);
  }

  void start() {
    client
        .loop()
        .execute(
            () -> {
              appendsIn.dial();
              messagesIn.dial();
              prober.start();
              beat();
            });
  }

  private void beat() {
    if (!stopped) {
      for (StreamKind kind : StreamKind.values()) {
        AttachedStream stream = attached(kind).get();
        if (stream != null) {
          stream.beat();
        }
      }
      client.loop().schedule(this::beat, local.settings().readNanos() / BEATS, TimeUnit.NANOSECONDS);
    }
  }

  /// @return whether the URLs have changed
  boolean update(List<GoUrl> latest) {
    return urls.update(latest);
  }

  /// Since when it is within reach, or [dev.kvorum.member.peer.PeerLinks#INACTIVE].
  long activeSinceNanos() {
    return status.activeSinceNanos();
  }

  boolean hasFailedProbe() {
    return prober.hasFailed();
  }

  // ---- Messages out

  /// Queues a message until [#flush]. On the raft loop.
  void enqueue(Message message) {
    if (!offer(message)) {
      local.metrics().peerSentFailures.labels(hexId()).increment();
      LOG.atWarn()
          .addKeyValue("message-type", message.type())
          .addKeyValue("local-member-id", local.hexId())
          .addKeyValue("from", MemberIds.toHex(message.from()))
          .addKeyValue("remote-peer-id", hexId())
          .addKeyValue("remote-peer-active", status.isActive())
          .log("dropped internal Raft message since sending buffer is full");
      local.unreachable(remote);
    }
  }

  /// A note is the context of a link heartbeat, which etcd drops unread. On the raft loop.
  void tell(Bytes note) {
    AttachedStream stream = messagesOut.get();
    if (stream != null && stream.offer(Outgoing.of(new Message.Heartbeat(0, 0, 0, 0, note)))) {
      stream.flush();
    }
  }

  /// On the raft loop.
  void flush() {
    flush(appendsOut.get());
    flush(messagesOut.get());
  }

  private static void flush(@Nullable AttachedStream stream) {
    if (stream != null) {
      stream.flush();
    }
  }

  private boolean offer(Message message) {
    AttachedStream appends = message instanceof Message.Append ? appendsOut.get() : null;
    AttachedStream stream = appends != null ? appends : messagesOut.get();
    return stream != null ? stream.offer(Outgoing.of(message)) : pipeline.offer(message);
  }

  private AtomicReference<@Nullable AttachedStream> attached(StreamKind kind) {
    return switch (kind) {
      case APPENDS -> appendsOut;
      case MESSAGES -> messagesOut;
    };
  }

  /// The peer has opened a stream, which replaces its previous one.
  ///
  /// @param home the connection's loop
  /// @return to be run on that loop when the connection closes
  Runnable attach(StreamKind kind, HttpStream stream, Executor home) {
    AttachedStream latest =
        new AttachedStream(
            kind.encoder(), stream, home, local.waitingBytesMax(), sentBytes, () -> local.unreachable(remote));
    AttachedStream before = attached(kind).getAndSet(latest);
    status.reached();
    if (before != null) {
      before.close();
      describe(LOG.atWarn(), kind).log("closed TCP streaming connection with remote peer");
    }
    describe(LOG.atInfo(), kind).log("established TCP streaming connection with remote peer");
    if (stopped) {
      latest.close();
    }
    return () -> {
      if (attached(kind).compareAndSet(latest, null) && !stopped) {
        describe(LOG.atWarn(), kind).log("lost TCP streaming connection with remote peer");
      }
      latest.end();
    };
  }

  private LoggingEventBuilder describe(LoggingEventBuilder line, StreamKind kind) {
    return line.addKeyValue("stream-writer-type", kind)
        .addKeyValue("local-member-id", local.hexId())
        .addKeyValue("remote-peer-id", hexId());
  }

  // ---- Databases and questions

  SnapshotTransfer sendSnapshot(Message.InstallSnapshot message, BackendSnapshot database) {
    DatabaseUpload upload = new DatabaseUpload(local, message, database, urls, status, client);
    upload.begin();
    return upload;
  }

  <A> void ask(PeerQuestion<A> question, long timeoutNanos, Reply<A> reply) {
    PeerApi api = apis.to(client, urls.all(), local.member().clusterId(), timeoutNanos);
    OneAnswer.ask(question, api, client, timeoutNanos, reply);
  }

  // ---- The end

  void stop() {
    stopped = true;
    for (StreamKind kind : StreamKind.values()) {
      AttachedStream stream = attached(kind).getAndSet(null);
      if (stream != null) {
        stream.close();
      }
    }
    EventLoop loop = client.loop();
    if (!loop.isShuttingDown()) {
      loop.execute(
          () -> {
            appendsIn.stop();
            messagesIn.stop();
            prober.stop();
            pipeline.stop();
          });
    }
    client.close();
    status.end();
  }
}

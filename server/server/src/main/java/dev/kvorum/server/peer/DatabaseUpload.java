package dev.kvorum.server.peer;

import dev.kvorum.env.ByteSize;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.peer.SnapshotTransfer;
import dev.kvorum.raft.Message;
import dev.kvorum.server.http.HttpStream;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.membership.MemberIds;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Uploads a snapshot message and its database to another member.
///
/// Owned by the client's loop. A worker reads the next chunk of the file when the connection has taken the previous
/// one. After the connect, the only deadline is the member's, which watches [#sentBytes].
final class DatabaseUpload implements SnapshotTransfer {
  private static final Logger LOG = LoggerFactory.getLogger(DatabaseUpload.class);

  /// Each passes through three threads, which takes longer than to read it on a busy machine.
  private static final int PIECE_BYTES = 1 << 20;

  private static final int ANSWER_BYTES_MAX = 64 << 10;

  /// A piece is written in parts of this size, so that a slow link shows progress often.
  private static final int PART_BYTES = 64 << 10;

  /// It is called slow after this, or after what it would take at [#FAIR_BYTES_A_SECOND] if that is longer. As etcd.
  private static final long SLOW_SECONDS_MIN = 30;
  private static final long FAIR_BYTES_A_SECOND = 100 << 20;

  private final LocalEnd local;
  private final Message.InstallSnapshot message;
  private final BackendSnapshot database;
  private final UrlPicker urls;
  private final PeerStatus status;
  private final PeerClient client;
  private final String remote;
  private final long sizeBytes;
  private final AtomicLong sentBytes = new AtomicLong();
  private final long begunNanos = System.nanoTime();
  private CompletableFuture<ByteBuf> reading = CompletableFuture.completedFuture(null);
  private Future<?> warnings = CompletableFuture.completedFuture(null);
  private final CompletableFuture<Void> canceled = new CompletableFuture<>();
  /// What the connection has not taken yet of the piece that was read last.
  private ByteBuf unsent = Unpooled.EMPTY_BUFFER;
  private boolean over;

  /// @param database closed by this
  DatabaseUpload(
      LocalEnd local,
      Message.InstallSnapshot message,
      BackendSnapshot database,
      UrlPicker urls,
      PeerStatus status,
      PeerClient client) {
    this.local = local;
    this.message = message;
    this.database = database;
    this.urls = urls;
    this.status = status;
    this.client = client;
    this.remote = MemberIds.toHex(message.to());
    this.sizeBytes = database.sizeBytes();
  }

  /// Any thread.
  void begin() {
    describe(LOG.atInfo()).log("sending database snapshot");
    local.metrics().snapshotSendsInflight.labels(remote).increment();
    PeerRequest request = request();
    PeerClient.Deadlines deadlines = local.settings().deadlines().untilConnected();
    CompletableFuture<PeerAnswer> answer = client.ask(request, deadlines, ANSWER_BYTES_MAX, this::send);
    answer.whenComplete((whole, failure) -> onLoop(() -> end(request, whole, failure)));
    canceled.thenRun(() -> onLoop(() -> answer.completeExceptionally(new IOException("the transfer was canceled"))));
  }

  private PeerRequest request() {
    PeerRequest request =
        PeerRequest.upload(urls.pick(), "/raft/snapshot", "application/octet-stream").with(local.introduction());
    String digest = database.digest();
    return digest == null ? request : request.with(DatabaseReceipt.DIGEST_HEADER, digest);
  }

  /// Once the loop has ended, nothing else uses this upload, and the database must still be closed.
  private void onLoop(Runnable task) {
    try {
      client.loop().execute(task);
    } catch (RejectedExecutionException stopped) {
      task.run();
    }
  }

  @Override
  public long sentBytes() {
    return sentBytes.get();
  }

  @Override
  public void cancel() {
    canceled.complete(null);
  }

  private void warnSlow() {
    describe(LOG.atWarn())
        .addKeyValue("taking", Duration.ofNanos(System.nanoTime() - begunNanos))
        .log("snapshotting taking too long to transfer");
  }

  private void send(HttpStream body) {
    long slowSeconds = Math.max(SLOW_SECONDS_MIN, sizeBytes / FAIR_BYTES_A_SECOND);
    warnings = client.loop().scheduleAtFixedRate(this::warnSlow, slowSeconds, slowSeconds, TimeUnit.SECONDS);
    Pieces head = new Pieces(EventLoops.allocatorOf(client.loop()));
    MessageStreamCodec.encode(message, head);
    head.writeTo(body);
    sendNext(body);
  }

  private void sendNext(HttpStream body) {
    if (over) {
      return;
    }
    try {
      reading = CompletableFuture.supplyAsync(this::read, local.workers());
    } catch (RejectedExecutionException busy) {
      reading = CompletableFuture.failedFuture(busy);
    }
    reading.whenCompleteAsync(
        (piece, failure) -> {
          if (failure != null) {
            describe(LOG.atWarn()).addKeyValue("error", failure.getMessage()).log("failed to read database snapshot");
            body.cut();
          } else if (piece.isReadable() && !over) {
            unsent = piece;
            sendParts(body);
          } else {
            piece.release();
            body.end();
          }
        },
        client.loop());
  }

  private void sendParts(HttpStream body) {
    while (unsent.isReadable() && body.isWritable()) {
      int length = Math.min(PART_BYTES, unsent.readableBytes());
      body.write(unsent.readRetainedSlice(length));
      body.flush();
      sentBytes.addAndGet(length);
    }
    if (unsent.isReadable()) {
      body.whenWritable(() -> sendParts(body));
    } else {
      releaseUnsent();
      body.whenWritable(() -> sendNext(body));
    }
  }

  private void releaseUnsent() {
    unsent.release();
    unsent = Unpooled.EMPTY_BUFFER;
  }

  /// On a worker. @return empty at the end of the file
  private ByteBuf read() {
    ByteBuf piece = EventLoops.allocatorOf(client.loop()).directBuffer(PIECE_BYTES);
    try {
      int length = database.read(piece.nioBuffer(0, PIECE_BYTES));
      return piece.writerIndex(Math.max(0, length));
    } catch (IOException e) {
      piece.release();
      throw new UncheckedIOException(e);
    }
  }

  private void end(PeerRequest request, @Nullable PeerAnswer answer, @Nullable Throwable failure) {
    over = true;
    releaseUnsent();
    warnings.cancel(false);
    reading.whenComplete((piece, broken) -> close());
    EtcdMetrics metrics = local.metrics();
    metrics.snapshotSendsInflight.labels(remote).decrement();
    if (answer != null && PostOutcome.of(answer) == PostOutcome.TAKEN) {
      status.reached();
      metrics.peerSentBytes.labels(remote).add(sizeBytes);
      metrics.snapshotsSent.labels(remote).increment();
      metrics.snapshotSendDuration.labels(remote).observeNanos(System.nanoTime() - begunNanos);
      describe(LOG.atInfo()).log("sent database snapshot");
      report(true);
      return;
    }
    Throwable why = answer != null ? PostOutcome.failure(answer, request) : failure;
    describe(LOG.atWarn())
        .addKeyValue("error", why == null ? "no answer" : why.getMessage())
        .log("failed to send database snapshot");
    urls.failed(request.member());
    status.failed("post", "sendMsgSnap", why);
    metrics.peerSentFailures.labels(remote).increment();
    metrics.snapshotSendFailures.labels(remote).increment();
    local.unreachable(message.to());
    report(false);
    if (answer != null && PostOutcome.of(answer) == PostOutcome.REMOVED) {
      local.removed();
    }
  }

  private void report(boolean success) {
    if (!canceled.isDone()) {
      local.snapshotSent(message.to(), success);
    }
  }

  private void close() {
    try {
      database.close();
    } catch (IOException e) {
      describe(LOG.atWarn()).addKeyValue("error", e.getMessage()).log("failed to close a database that was sent");
    }
  }

  private LoggingEventBuilder describe(LoggingEventBuilder line) {
    return line.addKeyValue("snapshot-index", message.snapshot().index())
        .addKeyValue("remote-peer-id", remote)
        .addKeyValue("bytes", sizeBytes)
        .addKeyValue("size", ByteSize.text(sizeBytes));
  }
}

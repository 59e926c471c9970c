package dev.kvorum.server.peer;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.ByteSize;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.raft.Message;
import dev.kvorum.server.http.HttpAnswer;
import dev.kvorum.server.http.HttpExchange;
import dev.kvorum.state.membership.MemberIds;
import io.netty.buffer.ByteBuf;
import java.io.EOFException;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Takes a posted snapshot: its message, and the database behind it, which goes to disk as it comes. On the
/// connection's loop.
final class DatabaseReceipt implements HttpExchange.BodyReader {
  /// Holds the checksum of the database. etcd neither sends nor reads it.
  static final String DIGEST_HEADER = "X-Kvorum-Db-Digest";

  private static final Logger LOG = LoggerFactory.getLogger(DatabaseReceipt.class);

  /// Of the message, which lists the members: a damaged length must not cost memory. As etcd.
  private static final int MESSAGE_BYTES_MAX = 64 << 20;

  private final LocalEnd local;
  private final HttpExchange exchange;
  private final EtcdMetrics metrics;
  private final long begunNanos = System.nanoTime();
  private final MessageStreamCodec.Decoder decoder = new MessageStreamCodec.Decoder(MESSAGE_BYTES_MAX);
  private final MessageCharge charge;
  private @Nullable Transfer transfer;
  private boolean answered;

  /// Read so far of the message, behind the length that it begins with.
  private long messageBytes = -Long.BYTES;

  /// Once the message is there.
  private record Transfer(Message.InstallSnapshot message, String sender, DatabaseFile file) {}

  DatabaseReceipt(LocalEnd local, HttpExchange exchange) {
    this.local = local;
    this.exchange = exchange;
    this.metrics = local.metrics();
    this.charge = new MessageCharge(local.memory());
  }

  @Override
  public void piece(ByteBuf piece, Runnable next) {
    if (transfer == null && !answered) {
      readMessage(piece);
    }
    if (transfer != null && piece.isReadable()) {
      transfer.file().write(piece, next);
      return;
    }
    piece.release();
    if (!answered) {
      next.run();
    }
  }

  /// Takes of `piece` what belongs to the message.
  private void readMessage(ByteBuf piece) {
    try {
      int readable = piece.readableBytes();
      Message message = decoder.decodeOne(piece);
      messageBytes += readable - piece.readableBytes();
      if (!charge.growTo(messageBytes)) {
        refuse("0", HttpAnswer.error(503, MessageReceipt.NO_MEMORY));
      } else if (message instanceof Message.InstallSnapshot snapshot) {
        begin(snapshot);
      } else if (message != null) {
        refuse(MemberIds.toHex(message.from()), HttpAnswer.error(400, "wrong raft message type"));
      }
    } catch (WireFormatException e) {
      undecodable(e);
    }
  }

  private void begin(Message.InstallSnapshot message) {
    String sender = MemberIds.toHex(message.from());
    HttpAnswer refusal = MessageReceipt.refusal(local, message);
    if (refusal != null) {
      refuse(sender, refusal);
      return;
    }
    long index = message.snapshot().index();
    DatabaseFile file =
        new DatabaseFile(
            () -> local.member().receiveDatabase(index), exchange.query().headers().get(DIGEST_HEADER),
            local.workers(), exchange.query().home(), this::notSaved);
    transfer = new Transfer(message, sender, file);
    metrics.snapshotReceivesInflight.labels(sender).increment();
    describe(LOG.atInfo(), transfer)
        .addKeyValue("incoming-snapshot-message-size-bytes", messageBytes)
        .addKeyValue("incoming-snapshot-message-size", ByteSize.text(messageBytes))
        .log("receiving database snapshot");
  }

  @Override
  public void ended() {
    if (transfer != null) {
      transfer.file().keep(this::saved);
    } else if (!answered) {
      undecodable(new EOFException("unexpected EOF"));
    }
  }

  @Override
  public void broken(IOException why) {
    if (answered) {
      return;
    }
    if (transfer != null) {
      transfer.file().discard();
      notSaved(why);
    } else {
      undecodable(why);
    }
  }

  private void undecodable(IOException why) {
    LOG.atWarn()
        .addKeyValue("local-member-id", local.hexId())
        .addKeyValue("error", why.getMessage())
        .log("failed to decode Raft message");
    local.countUnreadable(exchange.remote());
    refuse("0", HttpAnswer.error(400, "failed to decode raft message (" + why.getMessage() + ")"));
  }

  private void answer(HttpAnswer answer) {
    answered = true;
    charge.release();
    exchange.answer(answer);
  }

  private void refuse(String sender, HttpAnswer refusal) {
    metrics.snapshotReceiveFailures.labels(sender).increment();
    answer(refusal);
  }

  private void notSaved(IOException why) {
    Transfer failed = Objects.requireNonNull(transfer);
    metrics.snapshotReceivesInflight.labels(failed.sender()).decrement();
    metrics.snapshotReceiveFailures.labels(failed.sender()).increment();
    describe(LOG.atWarn(), failed)
        .addKeyValue("error", why.getMessage())
        .log("failed to save incoming database snapshot");
    answer(HttpAnswer.error(500, "failed to save KV snapshot (" + why.getMessage() + ")"));
  }

  private void saved(long sizeBytes, long syncNanos) {
    Transfer done = Objects.requireNonNull(transfer);
    Duration took = Duration.ofNanos(System.nanoTime() - begunNanos);
    describe(LOG.atInfo(), done)
        .addKeyValue("incoming-snapshot-size-bytes", sizeBytes)
        .addKeyValue("incoming-snapshot-size", ByteSize.text(sizeBytes))
        .addKeyValue("download-took", took)
        .log("received and saved database snapshot");
    metrics.peerReceivedBytes.labels(done.sender()).add(sizeBytes);
    metrics.snapshotReceivesInflight.labels(done.sender()).decrement();
    metrics.snapshotsReceived.labels(done.sender()).increment();
    metrics.snapshotReceiveDuration.labels(done.sender()).observeNanos(took.toNanos());
    metrics.snapDbSyncDuration.observeNanos(syncNanos);
    metrics.snapDbSaveDuration.observeNanos(took.toNanos());
    local.receive(done.message());
    answer(HttpAnswer.empty(204));
  }

  private LoggingEventBuilder describe(LoggingEventBuilder line, Transfer of) {
    return line.addKeyValue("local-member-id", local.hexId())
        .addKeyValue("remote-snapshot-sender-id", of.sender())
        .addKeyValue("incoming-snapshot-index", of.message().snapshot().index());
  }
}

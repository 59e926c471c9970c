package dev.kvorum.member.maintenance;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.etcdserverpb.SnapshotResponse;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Digests;
import dev.kvorum.member.metrics.Meters;
import dev.kvorum.member.request.PacedAnswer;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.state.backend.BackendSnapshot;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.spi.LoggingEventBuilder;

/// Streams the db file to a client in blobs of 32 KiB and ends with their SHA-256, as fast as the peer reads.
///
/// The file's pages stay as they are until the stream ends or its peer goes.
final class SnapshotStreamer {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotStreamer.class);
  private static final int BLOB_BYTES = 32 * 1024;

  /// A worker reads and sends so much at once. Single blobs would each cost two thread switches and a socket write.
  private static final int STEP_BYTES = 8 * BLOB_BYTES;

  /// The memory of one stream: the step in progress and the unsent output of the step before.
  static final long HELD_BYTES = 2 * STEP_BYTES;

  private final BackendSnapshot file;
  private final StreamReply<Encoded> reply;
  private final Clock clock;
  private final Meters meters;
  private final long begunNanos;
  private final long sizeBytes;
  private final MessageDigest digest = Digests.sha256();
  private final PacedAnswer pace;
  private String version = "";

  SnapshotStreamer(BackendSnapshot file, Executor workers, StreamReply<Encoded> reply, Clock clock, Meters meters) {
    this.file = file;
    this.clock = clock;
    this.meters = meters;
    this.begunNanos = clock.nanos();
    this.sizeBytes = file.sizeBytes();
    this.reply = reply;
    BooleanSupplier isDue = () -> reply.isReady() || reply.isCancelled();
    this.pace = new PacedAnswer(PacedAnswer.Workers.of(workers), this::sendOn, isDue, this::refuse);
  }

  void start() {
    reply.onReady(pace::proceed);
    pace.proceed();
  }

  private void refuse(EtcdException why) {
    end();
    reply.refuse(why);
  }

  private void sendOn() {
    try {
      if (version.isEmpty()) {
        version = file.storageVersion();
        line().log("sending database snapshot to client");
      }
      while (!pace.hasEnded() && reply.isReady() && !reply.isCancelled()) {
        sendBlobs();
      }
      if (reply.isCancelled()) {
        end();
      }
    } catch (IOException e) {
      end();
      reply.refuse(EtcdException.of(GrpcCode.UNKNOWN, String.valueOf(e.getMessage())));
    }
  }

  private void sendBlobs() throws IOException {
    byte[] bytes = new byte[STEP_BYTES];
    int length = file.read(ByteBuffer.wrap(bytes));
    if (length < 0) {
      finish();
      return;
    }
    digest.update(bytes, 0, length);
    for (int from = 0; from < length; from += BLOB_BYTES) {
      int to = Math.min(length, from + BLOB_BYTES);
      send(bytes, from, to, file.remainingBytes() + length - to);
    }
  }

  private void finish() {
    line().addKeyValue("checksum-size", digest.getDigestLength()).log("sending database sha256 checksum to client");
    send(digest.digest(), 0, digest.getDigestLength(), 0);
    end();
    long tookNanos = clock.nanos() - begunNanos;
    meters.backendSent(tookNanos);
    reply.complete();
    line().addKeyValue("took", Duration.ofNanos(tookNanos)).log("successfully sent database snapshot to client");
  }

  private LoggingEventBuilder line() {
    return LOG.atInfo()
        .addKeyValue("total-bytes", sizeBytes)
        .addKeyValue("size", ByteSize.text(sizeBytes))
        .addKeyValue("storage-version", version);
  }

  private void send(byte[] bytes, int from, int to, long remaining) {
    ProtoWriter response = new ProtoWriter(64);
    response.number(SnapshotResponse.REMAINING_BYTES_FIELD_NUMBER, remaining);
    response.splice(SnapshotResponse.BLOB_FIELD_NUMBER, bytes, from, to - from);
    response.text(SnapshotResponse.VERSION_FIELD_NUMBER, version);
    reply.next(response.finish());
  }

  private void end() {
    pace.end();
    try {
      file.close();
    } catch (IOException e) {
      LOG.atWarn().addKeyValue("error", e.getMessage()).log("failed to close a database snapshot");
    }
  }
}

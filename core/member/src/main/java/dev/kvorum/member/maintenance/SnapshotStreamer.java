package dev.kvorum.member.maintenance;

import com.google.protobuf.UnsafeByteOperations;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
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
import java.util.Arrays;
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

  /// The memory of one stream: the blobs in progress and the unsent output.
  static final long HELD_BYTES = 4 * BLOB_BYTES;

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
        sendBlob();
      }
      if (reply.isCancelled()) {
        end();
      }
    } catch (IOException e) {
      end();
      reply.refuse(EtcdException.of(GrpcCode.UNKNOWN, String.valueOf(e.getMessage())));
    }
  }

  private void sendBlob() throws IOException {
    byte[] blob = new byte[BLOB_BYTES];
    int length = file.read(ByteBuffer.wrap(blob));
    if (length < 0) {
      finish();
      return;
    }
    digest.update(blob, 0, length);
    send(length == blob.length ? blob : Arrays.copyOf(blob, length), file.remainingBytes());
  }

  private void finish() {
    line().addKeyValue("checksum-size", digest.getDigestLength()).log("sending database sha256 checksum to client");
    send(digest.digest(), 0);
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

  private void send(byte[] blob, long remaining) {
    reply.next(
        Encoded.wrap(
            SnapshotResponse.newBuilder()
                .setBlob(UnsafeByteOperations.unsafeWrap(blob))
                .setRemainingBytes(remaining)
                .setVersion(version)
                .build()
                .toByteArray()));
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

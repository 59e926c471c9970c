package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.member.rpc.Rpc;
import dev.kvorum.member.watch.ResumingClient;
import dev.kvorum.member.watch.WatchSession;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One watch stream. It passes requests to its [WatchSession], and sends the session's responses as fast as the client
/// reads them.
///
/// A client loses its connection if it stops reading while other watchers wait for the memory that it holds. Clients
/// treat that as "unavailable": they reconnect and resume their watches.
final class WatchCall extends ServedCall<WatchRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(WatchCall.class);

  /// A larger response is sent in chunks.
  private static final int WHOLE_BYTES_MAX = 1 << 20;

  private static final int CHUNK_BYTES = 256 * 1024;

  private static final long PREPARE_RESUME_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private final Rpc.Watch watch;
  private final StallTimer stalls;
  private final AtomicBoolean drainQueued = new AtomicBoolean();
  /// Null if the call was rejected at its start.
  private @Nullable WatchSession session;
  /// The unsent part of the response that is being sent in chunks.
  private InputStream unsent = InputStream.nullInputStream();
  private int unsentBytes;
  /// Whether a request has been asked for and has not been handled yet.
  private boolean reading;
  /// Ends the stream of a client that is sent away.
  private Runnable whenDrained = () -> {};

  WatchCall(Call call, Endpoint<WatchRequest> endpoint, Rpc.Watch watch) {
    super(call, endpoint);
    this.watch = watch;
    this.stalls = new StallTimer(call, services.stallNanos(), this::stalled);
  }

  @Override
  void open() {
    admitStream();
    if (!hasEnded()) {
      call.sendHeaders();
      session = watch.open(this::queueDrain);
      session.client(caller.client());
      readIfRoom();
    }
  }

  @Override
  void handleMessage(byte[] message) {
    observer.received(message.length);
    WatchSession watches = Objects.requireNonNull(session);
    WatchRequest request = endpoint.parse(message);
    switch (request.getRequestUnionCase()) {
      case CREATE_REQUEST -> {
        observer.parsed(request.getCreateRequest());
        watch.create(watches, request.getCreateRequest(), caller, () -> call.loop().dispatch(this::requestHandled));
      }
      case CANCEL_REQUEST -> {
        watches.cancel(request.getCancelRequest().getWatchId());
        requestHandled();
      }
      case PROGRESS_REQUEST -> {
        watches.progress();
        requestHandled();
      }
      case REQUESTUNION_NOT_SET -> requestHandled(); // etcd ignores unknown requests
    }
  }

  private void requestHandled() {
    reading = false;
    readIfRoom();
  }

  /// Asks for the next request if the session has room for its response.
  private void readIfRoom() {
    if (!reading && !hasEnded() && session != null && session.takesRequests()) {
      reading = true;
      call.request(1);
    }
  }

  /// The client may close its side and still receive events.
  @Override
  void handleHalfClose() {}

  @Override
  public void onReady() {
    drain();
  }

  /// Called by the session, on any thread.
  private void queueDrain() {
    if (drainQueued.compareAndSet(false, true)) {
      call.loop().execute(() -> {
        drainQueued.set(false);
        drain();
      });
    }
  }

  private void drain() {
    while (session != null && !hasEnded() && call.isReady()) {
      stalls.progress();
      if (unsentBytes > 0) {
        sendChunk();
        continue;
      }
      Encoded response = session.poll();
      if (response == null) {
        whenDrained.run();
        break;
      }
      send(response);
    }
    if (!call.isReady()) {
      stalls.start();
    }
    readIfRoom();
  }

  private void send(Encoded response) {
    if (response.size() <= WHOLE_BYTES_MAX || !call.acceptsByteChunks()) {
      call.send(response);
    } else {
      unsent = response.stream();
      unsentBytes = response.size();
      call.startMessage(unsentBytes);
    }
    observer.sent(response.size());
  }

  private void sendChunk() {
    byte[] chunk;
    try {
      chunk = unsent.readNBytes(CHUNK_BYTES);
    } catch (IOException e) {
      throw new UncheckedIOException("the response is in memory", e);
    }
    unsentBytes -= chunk.length;
    if (unsentBytes == 0) {
      unsent = InputStream.nullInputStream();
    }
    call.sendChunk(Encoded.wrap(chunk));
  }

  private void stalled() {
    if (!hasEnded() && watch.hub().isShortOfMemory()) {
      LOG.atWarn()
          .addKeyValue("waited", Duration.ofNanos(services.stallNanos()))
          .log("closed the connection of a watcher that does not read, while others wait for the memory it holds");
      call.closeConnection();
    }
  }

  /// The watch loop may hang on the disk, too. Only an exact client can leave without its answer.
  @Override
  void endForResume(ResumingClient client, Runnable finish) {
    if (client == ResumingClient.EXACT) {
      call.loop().schedule(PREPARE_RESUME_NANOS, finish);
    }
    Runnable whenPrepared =
        () -> {
          whenDrained = finish;
          drain();
        };
    Objects.requireNonNull(session).prepareResume(client, () -> call.loop().execute(whenPrepared));
  }

  /// A status in the middle of a message would look like a broken stream.
  @Override
  void ending(GrpcCode code) {
    closeSession();
    while (unsentBytes > 0) {
      sendChunk();
    }
  }

  @Override
  void release(boolean cancelled) {
    closeSession();
    stalls.stop();
  }

  private void closeSession() {
    if (session != null) {
      session.close();
    }
  }
}

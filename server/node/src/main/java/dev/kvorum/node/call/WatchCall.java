package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.env.Cancellable;
import dev.kvorum.member.read.AnswerMemory;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import dev.kvorum.member.rpc.Rpc;
import dev.kvorum.member.watch.ResumingClient;
import dev.kvorum.member.watch.WatchSession;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One watch stream. It passes requests to its [WatchSession], and sends the session's responses as fast as the client
/// reads them.
///
/// A slow client keeps its connection, unless it holds a compacted response, which the store cannot replace. Clients
/// treat a closed connection as "unavailable", and resume their watches.
final class WatchCall extends ServedCall<WatchRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(WatchCall.class);

  /// One frame of HTTP/2.
  private static final int CHUNK_BYTES = 16 * 1024;

  /// The chunks while half of the connections' memory is in use. The charge of the call covers one of them.
  private static final int SMALL_CHUNK_BYTES = 1024;

  /// A larger response is charged like that of a read while it is JSON, because the gateway holds it whole.
  private static final int UNCHARGED_JSON_BYTES_MAX = 4 * 1024;

  private static final long PREPARE_RESUME_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  /// A create request that finds no memory looks again at this interval, so many times.
  private static final long CREATE_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

  private static final int CREATE_RETRIES = 20;

  /// So many create requests of a stream may use a reserve.
  private static final int EARLY_CREATES = 100;

  /// A larger create request does not wait, because nothing is charged for it meanwhile.
  private static final int WAITING_BYTES_MAX = 1024;

  /// Clients resume their watches after this code. A refused create request would end its watch for good.
  private static final EtcdException NO_MEMORY =
      EtcdException.of(GrpcCode.UNAVAILABLE, "etcdserver: this member has no memory for another watcher");

  private final Rpc.Watch watch;
  private final MemoryBudget memory;
  private final StallTimer stalls;
  private final AnswerMemory answers;
  private final AtomicBoolean drainQueued = new AtomicBoolean();
  /// Null if the call was rejected at its start.
  private @Nullable WatchSession session;
  /// The size of the last response or chunk while the transport may still hold it, and the part that is counted as the
  /// memory of connections.
  private int sentBytes;
  private int countedBytes;
  private boolean awaitsMemory;
  private long creates;
  private @Nullable Cancellable createRetry;
  /// Whether a request has been asked for and has not been handled yet.
  private boolean reading;
  /// Ends the stream of a client that is sent away.
  private Runnable whenDrained = () -> {};

  WatchCall(Call call, Endpoint<WatchRequest> endpoint, Rpc.Watch watch, MemoryBudget memory, AnswerMemory answers) {
    super(call, endpoint);
    this.watch = watch;
    this.memory = memory;
    this.stalls = new StallTimer(call, services.stallNanos(), this::stalled);
    this.answers = answers;
  }

  @Override
  void open() {
    admitStream();
    if (!hasEnded()) {
      call.sendHeaders();
      session = watch.open(this::queueDrain);
      session.client(caller.client());
      session.library(SendAway.recognize(call));
      session.whenMemoryIsNeeded(() -> call.loop().execute(() -> disconnect("responses that are not in the store")));
      if (call.acceptsByteChunks()) {
        session.sendInChunks(CHUNK_BYTES);
        call.keepQueueShort();
      }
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
        create(watches, request.getCreateRequest(), message.length <= WAITING_BYTES_MAX ? CREATE_RETRIES : 0);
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

  /// While the request waits, the stream's watchers go on, and its later requests are not read.
  private void create(WatchSession watches, WatchCreateRequest request, int retries) {
    if (watch.hub().hasRoomForWatcher(creates < EARLY_CREATES)) {
      creates++;
      watch.create(watches, request, caller, login -> call.loop().dispatch(() -> created(watches, login)));
    } else if (retries > 0) {
      if (retries == CREATE_RETRIES) {
        memory.count(Protection.WATCH_WAIT);
      }
      createRetry = call.loop().schedule(CREATE_RETRY_NANOS, () -> create(watches, request, retries - 1));
    } else {
      memory.count(Protection.REFUSAL);
      watches.end(NO_MEMORY);
    }
  }

  private void created(WatchSession watches, Login login) {
    followSession(login, watches::end);
    requestHandled();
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
      if (sentBytes > 0) {
        releaseSent();
      }
      if (!call.acceptsByteChunks() && !tryChargeJson(session.nextBytes())) {
        break;
      }
      // The session sets its status after it has queued its last response, so the status is read before the poll.
      EtcdException status = session.status();
      boolean isInMessage = session.missingBytes() > 0;
      Encoded next = session.poll(chunkBytes());
      if (next == null) {
        caller.lifetime().refundAnswer();
        if (session.isEmpty()) {
          drained(status);
        }
        break;
      }
      send(next, isInMessage, session.missingBytes());
    }
    if (!call.isReady()) {
      awaitClient();
    }
    readIfRoom();
  }

  /// @return false if the stream is drained again after a wait
  private boolean tryChargeJson(int bytes) {
    if (!awaitsMemory && bytes > UNCHARGED_JSON_BYTES_MAX) {
      awaitsMemory = !answers.tryChargeChunk(caller, bytes, this::memoryGranted, this::refuse);
    }
    return !awaitsMemory;
  }

  private void memoryGranted() {
    awaitsMemory = false;
    drain();
  }

  private int chunkBytes() {
    if (!call.acceptsByteChunks()) {
      return Integer.MAX_VALUE;
    }
    boolean isShort = memory.connectionBytes() > memory.plan().connectionBytesMax() / 2;
    return isShort ? SMALL_CHUNK_BYTES : CHUNK_BYTES;
  }

  private void awaitClient() {
    stalls.start();
    if (call.acceptsByteChunks() && countedBytes == 0 && sentBytes > SMALL_CHUNK_BYTES && !hasEnded()) {
      countedBytes = sentBytes;
      memory.countConnection(countedBytes);
    }
  }

  private void releaseSent() {
    sentBytes = 0;
    caller.lifetime().refundAnswer();
    if (countedBytes > 0) {
      memory.countConnection(-countedBytes);
      countedBytes = 0;
    }
  }

  private void drained(@Nullable EtcdException status) {
    whenDrained.run();
    if (status != null) {
      end(status.code(), status.text());
    }
  }

  private void send(Encoded next, boolean isInMessage, int missingBytes) {
    sentBytes = next.size();
    if (!isInMessage) {
      observer.sent(next.size() + missingBytes);
      if (missingBytes == 0) {
        call.send(next);
        return;
      }
      call.startMessage(next.size() + missingBytes);
    }
    call.sendChunk(next);
  }

  private void stalled() {
    if (session != null && session.keepsOldView()) {
      disconnect("the db pages of a compacted response");
    }
  }

  private void disconnect(String held) {
    if (!hasEnded()) {
      LOG.atWarn()
          .addKeyValue("remote-addr", call.remoteAddress())
          .addKeyValue("held", held)
          .log("closed the connection of a slow watcher that holds what others need");
      memory.count(Protection.DISCONNECT);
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

  /// A status in the middle of a message resets the stream, after which Go's client does not resume its watches. So the
  /// message is completed if its rest is in memory. Otherwise the connection is closed.
  @Override
  void ending(GrpcCode code) {
    if (session != null && session.missingBytes() > 0) {
      Encoded rest = session.poll(Integer.MAX_VALUE);
      if (rest != null && session.missingBytes() == 0) {
        call.sendChunk(rest);
      } else {
        call.closeConnection();
      }
    }
    closeSession();
  }

  @Override
  void release(boolean cancelled) {
    closeSession();
    stalls.stop();
    releaseSent();
  }

  private void closeSession() {
    if (createRetry != null) {
      createRetry.cancel();
    }
    if (session != null) {
      session.close();
    }
  }
}

package dev.kvorum.server.grpc;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.member.rpc.Rpc;
import dev.kvorum.member.watch.WatchSession;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// One watch stream of a client: requests to its [WatchSession], its outbox back, as fast as the peer reads.
///
/// A large response goes to the network piece by piece. A peer that takes nothing for long, while others wait for the
/// memory it holds, loses its connection: to a client that is "unavailable", upon which it connects again and has its
/// watches go on where they were.
///
/// Owned by the connection's loop, but for the hub's "there is something", which at most posts one drain.
final class WatchEndpoint implements ServerCallHandler<byte[], Encoded> {
  private static final Logger LOG = LoggerFactory.getLogger(WatchEndpoint.class);

  /// Up to there a response is handed to gRPC whole.
  private static final int WHOLE_BYTES_MAX = 1 << 20;

  private static final int PIECE_BYTES = 256 * 1024;

  private final RequestParser<WatchRequest> parser;
  private final Gate gate;
  private final Rpc.Watch watch;

  WatchEndpoint(RequestParser<WatchRequest> parser, Gate gate, Rpc.Watch watch) {
    this.parser = parser;
    this.gate = gate;
    this.watch = watch;
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCall<byte[], Encoded> call, Metadata headers) {
    Stream stream = new Stream(call, headers);
    if (!stream.isBooked()) {
      return stream;
    }
    try {
      stream.check(null);
    } catch (EtcdException refusal) {
      stream.end(Statuses.of(refusal));
      return stream;
    }
    call.sendHeaders(new Metadata());
    stream.session = watch.open(stream::somethingToSend);
    stream.lasts();
    stream.readOn();
    return stream;
  }

  private final class Stream extends ServedCall<Encoded> {
    private final Executor home;
    private final AtomicBoolean drainPosted = new AtomicBoolean();
    /// Null when the call was refused at once.
    private @Nullable WatchSession session;
    /// The response being sent in pieces, and what is left of it.
    private @Nullable PiecedMessage pieced;
    private InputStream rest = InputStream.nullInputStream();
    /// When the peer is looked at next, and whether it has taken something since the last time.
    private @Nullable Future<?> look;
    private boolean moved;
    /// Whether a request has been asked for and has not come.
    private boolean reads;

    Stream(ServerCall<byte[], Encoded> call, Metadata headers) {
      super(call, headers, WatchEndpoint.this.gate);
      this.home = caller.home();
      begin();
    }

    @Override
    boolean hasManyRequests() {
      return true;
    }

    @Override
    public void onMessage(byte[] message) {
      received(message);
      WatchSession open = session;
      if (open == null) {
        return;
      }
      WatchRequest request;
      try {
        request = parser.request(message);
      } catch (EtcdException refusal) {
        end(Statuses.of(refusal));
        return;
      }
      switch (request.getRequestUnionCase()) {
        case CREATE_REQUEST -> {
          asked(request.getCreateRequest());
          Runnable created = () -> ConnectionLoop.run(home, this::readNext);
          watch.create(open, request.getCreateRequest(), caller, created);
        }
        case CANCEL_REQUEST -> {
          open.cancel(request.getCancelRequest().getWatchId());
          readNext();
        }
        case PROGRESS_REQUEST -> {
          open.progress();
          readNext();
        }
        case REQUESTUNION_NOT_SET -> readNext(); // etcd ignores what it does not know
      }
    }

    private void readNext() {
      reads = false;
      readOn();
    }

    /// Takes the next request once there is room for its answer.
    private void readOn() {
      if (!reads && !hasEnded() && session != null && session.takesRequests()) {
        reads = true;
        call.request(1);
      }
    }

    @Override
    public void onReady() {
      drain();
    }

    /// The client may close its half and still listen; the stream ends when it cancels.
    @Override
    public void onHalfClose() {
      heardAll();
    }

    /// Nothing of the stream stays: not its watchers, nor what was to be done later.
    @Override
    void released() {
      if (session != null) {
        session.close();
      }
      if (look != null) {
        look.cancel(false);
      }
      if (pieced != null) {
        pieced.abandon();
        pieced = null;
      }
    }

    void somethingToSend() {
      if (drainPosted.compareAndSet(false, true)) {
        home.execute(
            () -> {
              drainPosted.set(false);
              drain();
            });
      }
    }

    private void drain() {
      WatchSession open = session;
      while (open != null && !hasEnded() && call.isReady()) {
        moved = true;
        if (pieced != null) {
          sendPiece(pieced);
          continue;
        }
        Encoded next = open.poll();
        if (next == null) {
          break;
        }
        send(next);
        sent(next.size());
      }
      watchPeer();
      readOn();
    }

    private void send(Encoded response) {
      if (response.size() <= WHOLE_BYTES_MAX || call instanceof BridgedCall<?>) {
        call.sendMessage(response);
      } else {
        rest = response.stream();
        pieced = PiecedMessage.ofStream(call, response.size());
      }
    }

    private void sendPiece(PiecedMessage message) {
      try {
        message.write(Encoded.wrap(rest.readNBytes(PIECE_BYTES)));
      } catch (IOException e) {
        throw new UncheckedIOException("bytes in memory", e);
      }
      if (message.isWhole()) {
        message.end();
        pieced = null;
        rest = InputStream.nullInputStream();
      }
    }

    /// Looks after a while whether the peer has taken any of what it holds up.
    private void watchPeer() {
      if (look == null && !hasEnded() && !call.isReady() && home instanceof EventExecutor loop) {
        moved = false;
        look = loop.schedule(this::lookAtPeer, gate.stallNanos(), TimeUnit.NANOSECONDS);
      }
    }

    private void lookAtPeer() {
      look = null;
      if (!hasEnded() && !moved && !call.isReady() && watch.hub().isShortOfMemory()) {
        LOG.atWarn()
            .addKeyValue("waited", Duration.ofNanos(gate.stallNanos()))
            .log("closed the connection of a watcher that does not read, while others wait for the memory it holds");
        Connection.close(call);
      } else {
        watchPeer();
      }
    }

    @Override
    void ending(Status status) {
      if (session != null) {
        session.close();
      }
      while (pieced != null) {
        sendPiece(pieced); // the status comes behind a whole message, or clients took it for a broken one
      }
    }
  }
}

package dev.kvorum.node.call;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.inspect.activity.EndedRequest;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.OutsideIdentity;
import dev.kvorum.member.request.RequestTrace;
import dev.kvorum.member.request.Resource;
import dev.kvorum.member.watch.ResumingClient;
import dev.kvorum.state.request.Request;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What all types of call have in common: the caller's identity, metrics, the memory budget, the learner and leader
/// checks, and exactly one end.
///
/// Owned by the call's loop, except for [#refuse], [#sendAway] and [#hasEnded].
///
/// @param <Q> the request
abstract class ServedCall<Q> implements CallListener {
  private static final Logger LOG = LoggerFactory.getLogger(ServedCall.class);
  private static final String SNAPSHOT = "etcdserverpb.Maintenance/Snapshot";

  /// Clients open a watch or a stream of renewals again only after `Unavailable`.
  private static final EtcdException NO_ROOM_FOR_STREAM =
      EtcdException.of(GrpcCode.UNAVAILABLE, "etcdserver: no memory for another stream");

  final Call call;
  final Endpoint<Q> endpoint;
  final CallServices services;
  final Caller caller;
  /// [CallObserver#NONE] until the call is counted.
  CallObserver observer = CallObserver.NONE;

  /// The request that is being timed, and its size.
  private @Nullable Object timed;

  private int timedBytes;
  private boolean checksSession;
  private long responseBytes;
  private boolean halfClosed;
  private volatile boolean ended;

  ServedCall(Call call, Endpoint<Q> endpoint) {
    this.call = call;
    this.endpoint = endpoint;
    this.services = endpoint.services();
    this.caller = callerOf(call, new RequestTrace());
  }

  static Caller callerOf(Call call, RequestTrace trace) {
    return new Caller(
        call.token(), call.certificateName(), call.certificateUris(), call.remoteAddress(), call.loop(),
        call.account().lifetime(), Login.NOBODY, trace);
  }

  /// Starts to serve the call, unless the memory budget has no room for it.
  final CallListener start() {
    services.running().started(endpoint.method());
    if (endpoint.method().hasResponseStream()) {
      count();
    }
    ClientId client = endpoint.method().memoryClient(caller.client()); // the user is not known yet
    if (endpoint.method().isLongLived()) {
      call.account().countAsStream(client);
      caller.lifetime().countFor(services.requests().shares().open(client));
    } else {
      call.account().mayWaitIn(services.requests(), client);
    }
    call.account().onExhausted(this::rejectForMemory);
    try {
      if (!ended) {
        open();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
    return this;
  }

  /// Asks for the first request. This method and the next two end the call by throwing an [EtcdException].
  abstract void open();

  abstract void handleMessage(byte[] message);

  abstract void handleHalfClose();

  /// Called before the status is sent.
  void ending(GrpcCode code) {}

  /// Called last: frees what was held for the client.
  ///
  /// @param cancelled whether the call was closed before it had a status
  void release(boolean cancelled) {}

  @Override
  public final void onMessage(byte[] message) {
    try {
      if (!ended) {
        handleMessage(message);
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  @Override
  public final void onHalfClose() {
    countHalfClose();
    try {
      if (!ended) {
        handleHalfClose();
      }
    } catch (RuntimeException e) {
      fail(e);
    }
  }

  @Override
  public final void onClosed() {
    services.running().closed(endpoint.method());
    boolean cancelled = !ended;
    if (cancelled) {
      ended = true;
      countHalfClose();
      endRequest(null, "context canceled");
      finish(GrpcCode.CANCELED);
    }
    release(cancelled);
  }

  /// Starts metrics and tracing. As in etcd, a stream counts at once, and a unary call when its request is parsed.
  final void count() {
    if (observer == CallObserver.NONE) {
      observer = services.tracer().follow(call, services.metrics().started(endpoint.method(), call.clientApiVersion()));
    }
  }

  /// Starts to time a request.
  final void beginRequest(Object request, int bytes) {
    timed = request;
    timedBytes = bytes;
    responseBytes = 0;
    caller.trace().start(services.stats().clock());
    if (call.account().waitedNanos() > 0) {
      caller.trace().delayed(Resource.MEMORY, call.account().waitedNanos());
    }
  }

  /// Counts a response.
  final void sent(int bytes) {
    observer.sent(bytes);
    responseBytes += bytes;
  }

  /// Records the request, unless that has been done. The end of the call does so too.
  ///
  /// @param response of a unary call, or its last chunk
  final void endRequest(@Nullable Encoded response, String error) {
    if (timed != null) {
      if (call.account().isOverShare() && error.equals(MemoryBudget.refusal().text())) {
        caller.trace().overShare(Resource.MEMORY);
      }
      RequestStats stats = services.stats();
      String method = endpoint.method().fullName();
      EndedRequest request =
          new EndedRequest(method, timed, caller, timedBytes, responseBytes, error, stats.clock().nanos());
      timed = null;
      stats.end(endpoint.method(), request, response);
    }
  }

  /// etcd counts the end of a request stream as one more message.
  private void countHalfClose() {
    if (!halfClosed && endpoint.method().hasRequestStream()) {
      observer.received(0);
    }
    halfClosed = true;
  }

  /// Checks a stream, and registers it to be ended when the server stops or cannot serve.
  final void admitStream() {
    checkMember(call.method().equals(SNAPSHOT));
    services.streams().add(this, call.requiresLeader());
  }

  /// Makes an endless stream end with the session of an outside identity.
  final void followSession(Login login, Consumer<EtcdException> end) {
    OutsideIdentity identity = login.outside();
    if (identity != null && !checksSession && endpoint.method().isEndless()) {
      checksSession = true;
      new SessionCheck(services, caller, call.loop(), identity, end).start();
    }
  }

  /// Checks a unary request.
  final void admit(Q request) {
    checkMember(
        request instanceof StatusRequest
            || request instanceof Request.Range range && range.serializable()
            || endpoint.method().isInspection());
  }

  /// A learner may be far behind, so it sends clients to a voting member for nearly everything.
  private void checkMember(boolean servedByLearners) {
    if (!servedByLearners && services.isPlainLearner().getAsBoolean()) {
      throw EtcdException.of(EtcdError.NOT_SUPPORTED_FOR_LEARNER);
    }
    if (call.requiresLeader() && !services.hasLeader().getAsBoolean()) {
      throw EtcdException.of(EtcdError.NO_LEADER);
    }
  }

  final boolean hasEnded() {
    return ended;
  }

  /// Ends the call with an error, unless it has ended.
  public final void refuse(EtcdException why) {
    call.loop().dispatch(() -> end(why.code(), why.text()));
  }

  /// Ends a stream so that its client resumes it on another connection, unless the application would notice. Any
  /// thread.
  ///
  /// @param client null to end the stream in any case
  /// @param whenEnded runs only if the stream ends for this reason
  final void sendAway(@Nullable ResumingClient client, EtcdException why, Runnable whenEnded) {
    Runnable finish =
        () -> {
          if (!ended) {
            whenEnded.run();
            call.drainConnection();
            end(why.code(), why.text());
          }
        };
    call.loop().dispatch(client == null ? finish : () -> endForResumeIfOpen(client, finish));
  }

  private void endForResumeIfOpen(ResumingClient client, Runnable finish) {
    if (!ended) {
      endForResume(client, finish);
    }
  }

  /// Runs `finish` on the call's loop when `client` has what it needs to resume the stream, or never.
  void endForResume(ResumingClient client, Runnable finish) {
    finish.run();
  }

  final void end(GrpcCode code, String text) {
    if (!ended) {
      ended = true;
      ending(code);
      endRequest(null, text);
      close(code, text);
      finish(code);
    }
  }

  /// A stopping etcd closes the connection of a waiting lock. HAProxy passes that on as a refused stream, which gRPC
  /// libraries repeat by themselves. A status would use up the one retry that IBM's etcd-java has.
  private void close(GrpcCode code, String text) {
    if (text.equals(EtcdError.STOPPED.message()) && endpoint.method().waitsForTurn()) {
      call.closeForRepeat(code, text);
    } else {
      call.close(code, text);
    }
  }

  private void finish(GrpcCode code) {
    if (endpoint.method().hasResponseStream()) {
      services.streams().remove(this);
    }
    observer.ended(code);
    caller.lifetime().end();
  }

  private void rejectForMemory() {
    count();
    if (timed == null && !ended) {
      beginRequest(EndedRequest.UNPARSED, 0);
    }
    refuse(endpoint.method().isLongLived() ? NO_ROOM_FOR_STREAM : MemoryBudget.refusal());
  }

  private void fail(RuntimeException cause) {
    if (cause instanceof EtcdException refusal) {
      refuse(refusal);
    } else {
      LOG.atError().addKeyValue("method", call.method()).setCause(cause).log("failed to handle a request");
      end(GrpcCode.UNKNOWN, "Application error processing RPC");
    }
  }
}

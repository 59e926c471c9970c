package dev.kvorum.embed.call;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Loop;
import dev.kvorum.node.call.CallLoop;
import dev.kvorum.node.call.RpcDispatcher;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Where a running member takes in-process calls. Thread-safe.
public final class LocalEndpoint implements CallLoop {
  private final String member;
  private final RpcDispatcher dispatcher;
  private final Loop loop;
  private final Set<LocalCall> open = new LinkedHashSet<>();
  private boolean isClosed;

  public LocalEndpoint(String member, RpcDispatcher dispatcher, Loop loop) {
    this.member = member;
    this.dispatcher = dispatcher;
    this.loop = loop;
  }

  RpcDispatcher dispatcher() {
    return dispatcher;
  }

  /// @return false if the member has stopped
  synchronized boolean add(LocalCall call) {
    return !isClosed && open.add(call);
  }

  synchronized void remove(LocalCall call) {
    open.remove(call);
  }

  CallException stopped(boolean reached) {
    return new CallException(GrpcCode.UNAVAILABLE, "member " + member + " has stopped", reached);
  }

  /// Fails the open calls, as a broken connection does, and all later ones.
  public void close() {
    List<LocalCall> calls;
    synchronized (this) {
      isClosed = true;
      calls = List.copyOf(open);
    }
    calls.forEach(call -> call.fail(stopped(true)));
  }

  @Override
  public boolean isCurrent() {
    return loop.isCurrent();
  }

  @Override
  public Cancellable schedule(long delayNanos, Runnable task) {
    return loop.schedule(delayNanos, task);
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }
}

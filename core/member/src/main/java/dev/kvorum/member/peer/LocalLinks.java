package dev.kvorum.member.peer;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.membership.MembershipView;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/// One member's links to the other members in this process. They lose messages only when a member is down or cut off,
/// or when the link is cut. `embed` connects its members with them, and tests extend them. Thread-safe.
public class LocalLinks implements PeerLinks {
  /// The links of the running members, by member ID.
  private final Map<Long, LocalLinks> network;
  private final CutLinks cuts;
  private final Clock clock;
  private final Loop loop;
  private final Executor workers;
  private final AtomicBoolean isRemoved = new AtomicBoolean();
  private volatile @Nullable PeerService local;
  private volatile long connectedNanos;
  private volatile boolean isStopped;

  /// @param loop takes the questions of other members, and the timeouts of this member's questions
  public LocalLinks(Map<Long, LocalLinks> network, CutLinks cuts, Clock clock, Loop loop, Executor workers) {
    this.network = network;
    this.cuts = cuts;
    this.clock = clock;
    this.loop = loop;
    this.workers = workers;
    this.connectedNanos = clock.nanos();
  }

  public void setCutOff(boolean cutOff) {
    if (cutOff != (connectedNanos == INACTIVE)) {
      connectedNanos = cutOff ? INACTIVE : clock.nanos();
    }
  }

  private boolean isConnected() {
    return !isStopped && connectedNanos != INACTIVE;
  }

  private PeerService local() {
    return Objects.requireNonNull(local);
  }

  /// The other member's links, or null if that member cannot be reached.
  private @Nullable LocalLinks reach(long member) {
    LocalLinks other = network.get(member);
    return other != null && other.isConnected() && isConnected() && !cuts.isCut(member) ? other : null;
  }

  @Override
  public void start(PeerService service) {
    local = service;
    network.put(service.memberId(), this);
  }

  @Override
  public void members(MembershipView view) {}

  @Override
  public void send(Message message) {
    LocalLinks other = reach(message.to());
    if (other == null) {
      local().unreachable(message.to());
    } else if (!other.local().isRemoved(message.from())) {
      other.local().receive(message);
    } else if (isRemoved.compareAndSet(false, true)) {
      local().removed();
    }
  }

  @Override
  public void tell(long member, Bytes note) {
    LocalLinks other = reach(member);
    if (other != null) {
      other.local().told(note);
    }
  }

  @Override
  public SnapshotTransfer sendSnapshot(Message.InstallSnapshot message, BackendSnapshot database) {
    LocalTransfer transfer =
        new LocalTransfer(
            local(), message, database,
            () -> {
              LocalLinks other = reach(message.to());
              return other == null ? null : other.local();
            });
    transfer.start(workers);
    return transfer;
  }

  @Override
  public long activeSinceNanos(long member) {
    LocalLinks other = reach(member);
    return other == null ? INACTIVE : cuts.activeSinceNanos(member, Math.max(connectedNanos, other.connectedNanos));
  }

  @Override
  public <A> void ask(long member, PeerQuestion<A> question, long timeoutNanos, Reply<A> reply) {
    LocalLinks other = reach(member);
    if (other == null) {
      reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "the member cannot be reached"));
      return;
    }
    AtomicBoolean isAnswered = new AtomicBoolean();
    Cancellable timeout =
        loop.schedule(
            timeoutNanos,
            () -> {
              if (isAnswered.compareAndSet(false, true)) {
                reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "the member has not answered in time"));
              }
            });
    Executor wayBack =
        answer -> {
          if (reach(member) == other && isAnswered.compareAndSet(false, true)) {
            timeout.cancel();
            loop.execute(answer);
          }
        };
    other.loop.execute(() -> question.ask(other.local(), Reply.on(wayBack, reply::complete, reply::refuse)));
  }

  /// The others notice the end at once, as they notice closed connections.
  @Override
  public void stop() {
    boolean wasConnected = isConnected();
    isStopped = true;
    PeerService service = local;
    if (service != null && network.remove(service.memberId(), this) && wasConnected) {
      network.values().stream()
          .filter(other -> other.isConnected() && !other.cuts.isCut(service.memberId()))
          .forEach(other -> other.local().ended(service.memberId()));
    }
  }
}

package dev.kvorum.member;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.member.peer.SnapshotTransfer;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.EntrySize;
import dev.kvorum.raft.Message;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// Members of one process that reach each other by calling: a network that loses nothing, unless somebody is cut off.
public final class LiveLinks {
  /// Bytes of entries in the longest message by which a follower has handed on proposals.
  final AtomicLong longestProposal = new AtomicLong();
  final AtomicLong snapshotsSent = new AtomicLong();
  /// Gets the answer to each call between members.
  public volatile Consumer<Object> answerListener = answer -> {};
  /// Stands between each caller and the member that it asks.
  volatile UnaryOperator<PeerApi> interceptor = UnaryOperator.identity();
  /// The unanswered calls, each with the member that was asked.
  private final Map<Reply<?>, Long> openCalls = new ConcurrentHashMap<>();
  private final Map<Long, PeerService> members = new ConcurrentHashMap<>();
  private final Set<Long> cut = ConcurrentHashMap.newKeySet();
  private final Set<Long> late = ConcurrentHashMap.newKeySet();
  private final Queue<EtcdError> refusals = new ConcurrentLinkedQueue<>();

  /// From now on nothing reaches `member`, nor leaves it.
  public void cutOff(long member) {
    cut.add(member);
  }

  /// From now on `member` follows and asks as before, but gets no new entries.
  public void holdBack(long member) {
    late.add(member);
  }

  public void heal() {
    cut.clear();
    late.clear();
  }

  /// What others may do with `member`.
  public PeerService service(long member) {
    return members.get(member);
  }

  /// The next call of any member is refused by whom it asks.
  void refuseNextCall(EtcdError why) {
    refusals.add(why);
  }

  PeerLinks of(long self) {
    return new Links(self);
  }

  private boolean connects(long from, long to) {
    return members.containsKey(from) && members.containsKey(to) && !cut.contains(from) && !cut.contains(to);
  }

  private final class Links implements PeerLinks {
    private final long self;
    private final Map<Long, Long> since = new ConcurrentHashMap<>();

    Links(long self) {
      this.self = self;
    }

    @Override
    public void start(PeerService local) {
      members.put(self, local);
    }

    @Override
    public void members(MembershipView view) {}

    @Override
    public void send(Message message) {
      boolean isNews = message instanceof Message.Append append && !append.entries().isEmpty();
      if (isNews && late.contains(message.to())) {
        return;
      }
      if (message instanceof Message.Propose propose) {
        longestProposal.accumulateAndGet(EntrySize.encoded(propose.entries()), Math::max);
      }
      PeerService target = members.get(message.to()); // it may stop at any moment
      if (target != null && connects(self, message.to())) {
        target.receive(message);
      } else {
        members.get(self).unreachable(message.to());
      }
    }

    @Override
    public SnapshotTransfer sendSnapshot(Message.InstallSnapshot message, BackendSnapshot database) {
      snapshotsSent.incrementAndGet();
      Thread.ofVirtual().start(() -> transfer(message, database));
      return SnapshotTransfer.NONE;
    }

    private void transfer(Message.InstallSnapshot message, BackendSnapshot database) {
      boolean success = false;
      try (database) {
        PeerService target = members.get(message.to());
        if (target != null && connects(self, message.to())) {
          try (SnapStore.Receipt receipt = target.receiveDatabase(message.snapshot().index())) {
            ByteBuffer chunk = ByteBuffer.allocate(64 << 10);
            while (database.read(chunk.clear()) >= 0) {
              receipt.write(chunk.flip());
            }
            receipt.keep();
          }
          target.receive(message);
          success = true;
        }
      } catch (IOException e) {
        throw new java.io.UncheckedIOException(e);
      } finally {
        members.get(self).snapshotSent(message.to(), success);
      }
    }

    @Override
    public long activeSinceNanos(long member) {
      if (!connects(self, member)) {
        since.remove(member);
        return INACTIVE;
      }
      return since.computeIfAbsent(member, first -> System.nanoTime());
    }

    @Override
    public <A> void ask(long member, PeerQuestion<A> question, long timeoutNanos, Reply<A> caller) {
      Reply<A> reply = Reply.of(caller::complete, caller::refuse); // one object for each call
      EtcdError refusal = refusals.poll();
      openCalls.put(reply, member);
      PeerService other = members.get(member);
      if (refusal != null) {
        refuse(reply, EtcdException.of(refusal));
      } else if (other != null && connects(self, member)) {
        question.ask(
            interceptor.apply(other),
            Reply.of(answer -> complete(reply, answer), why -> refuse(reply, why)));
      } else {
        refuse(reply, EtcdException.of(GrpcCode.UNAVAILABLE, "out of reach"));
      }
    }

    private <A> void complete(Reply<A> reply, A answer) {
      if (openCalls.remove(reply) != null) {
        answerListener.accept(answer);
        reply.complete(answer);
      }
    }

    private void refuse(Reply<?> reply, EtcdException why) {
      if (openCalls.remove(reply) != null) {
        reply.refuse(why);
      }
    }

    @Override
    public void stop() {
      members.remove(self);
      openCalls.forEach(
          (reply, asked) -> {
            if (asked == self) {
              refuse(reply, EtcdException.of(GrpcCode.UNAVAILABLE, "the member has stopped"));
            }
          });
    }
  }
}

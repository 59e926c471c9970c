package dev.kvorum.member;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Loop;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.ThreadLoops;
import dev.kvorum.member.peer.CutLinks;
import dev.kvorum.member.peer.LocalLinks;
import dev.kvorum.member.peer.PeerApi;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.peer.SnapshotTransfer;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.EntrySize;
import dev.kvorum.raft.Message;
import dev.kvorum.state.backend.BackendSnapshot;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/// What a test does to the [LocalLinks] between the members of a [LiveCluster], and what it sees on them.
public final class TestNetwork {
  /// Bytes of entries in the longest message by which a follower has forwarded proposals.
  final AtomicLong longestProposal = new AtomicLong();
  final AtomicLong snapshotsSent = new AtomicLong();
  /// Gets the answer to each call between members.
  public volatile Consumer<Object> answerListener = answer -> {};
  /// Stands between each caller and the member that it asks.
  volatile UnaryOperator<PeerApi> interceptor = UnaryOperator.identity();
  /// Whether the notes of the monitors arrive.
  volatile boolean carriesNotes = true;
  private final Map<Long, LocalLinks> running = new ConcurrentHashMap<>();
  private final Set<Long> late = ConcurrentHashMap.newKeySet();
  private final Queue<EtcdError> refusals = new ConcurrentLinkedQueue<>();
  private final Loop loop = new ThreadLoops(1).loop("links", Integer.MAX_VALUE, () -> {}, Throwable::printStackTrace);

  /// From now on, `member` neither gets nor sends a message.
  public void cutOff(long member) {
    Objects.requireNonNull(running.get(member)).setCutOff(true);
  }

  /// From now on, `member` follows and asks as before, but gets no new entries.
  public void holdBack(long member) {
    late.add(member);
  }

  public void heal() {
    running.values().forEach(links -> links.setCutOff(false));
    late.clear();
  }

  /// The next call of any member is refused.
  void refuseNextCall(EtcdError why) {
    refusals.add(why);
  }

  void stop() {
    loop.stop();
  }

  PeerLinks newLinks() {
    return new LocalLinks(running, new CutLinks(), RealWorld.CLOCK, loop, Thread::startVirtualThread) {
      @Override
      public void send(Message message) {
        if (message instanceof Message.Propose propose) {
          longestProposal.accumulateAndGet(EntrySize.encoded(propose.entries()), Math::max);
        }
        boolean hasEntries = message instanceof Message.Append append && !append.entries().isEmpty();
        if (!hasEntries || !late.contains(message.to())) {
          super.send(message);
        }
      }

      @Override
      public void tell(long member, Bytes note) {
        if (carriesNotes) {
          super.tell(member, note);
        }
      }

      @Override
      public SnapshotTransfer sendSnapshot(Message.InstallSnapshot message, BackendSnapshot database) {
        snapshotsSent.incrementAndGet();
        return super.sendSnapshot(message, database);
      }

      @Override
      public <A> void ask(long member, PeerQuestion<A> question, long timeoutNanos, Reply<A> reply) {
        EtcdError refusal = refusals.poll();
        Consumer<A> complete =
            answer -> {
              answerListener.accept(answer);
              reply.complete(answer);
            };
        if (refusal == null) {
          PeerQuestion<A> intercepted = (peer, back) -> question.ask(interceptor.apply(peer), back);
          super.ask(member, intercepted, timeoutNanos, Reply.of(complete, reply::refuse));
        } else {
          reply.refuse(EtcdException.of(refusal));
        }
      }
    };
  }
}

package dev.kvorum.member.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Loop;
import dev.kvorum.env.RealWorld;
import dev.kvorum.env.World;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.membership.ClusterMember;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// The questions of the [PeerMonitor] to a member that does not answer.
@Timeout(60)
class SilentPeerTest {
  private final World world = RealWorld.create(1);
  private final Loop loop = world.loops().loop("monitor", 100, () -> {}, Throwable::printStackTrace);
  private final List<Reply<?>> questions = new CopyOnWriteArrayList<>();
  private final Semaphore rounds = new Semaphore(0);
  private volatile long activeSinceNanos = PeerLinks.INACTIVE;

  private final class Links extends NoLinks implements PeerMonitor.Listener {
    @Override
    public long activeSinceNanos(long member) {
      return activeSinceNanos;
    }

    @Override
    public <A> void ask(long member, PeerQuestion<A> question, long timeoutNanos, Reply<A> reply) {
      questions.add(reply);
    }

    @Override
    public void roundBegins() {
      rounds.release();
    }
  }

  @BeforeEach
  void start() throws InterruptedException {
    MemberConfig config = MemberConfig.of("a", Path.of("unused")).withRaft(raft -> raft.withTickNanos(1_000_000));
    List<ClusterMember> others = List.of(ClusterMember.voter(2, List.of("http://b:2380")));
    Links links = new Links();
    new PeerMonitor(1, links, loop, world.clock(), config, () -> others).start(links, () -> null);
    passFiveRounds();
  }

  @AfterEach
  void stop() {
    loop.stop();
  }

  private void passFiveRounds() throws InterruptedException {
    rounds.drainPermits();
    rounds.acquire(5);
  }

  @Test
  void aMemberWithoutAConnectionGetsOneQuestionAtATime() throws InterruptedException {
    assertThat(questions).hasSize(1);

    questions.getFirst().refuse(EtcdException.of(EtcdError.TIMEOUT));
    passFiveRounds();

    assertThat(questions).hasSize(2);
  }

  @Test
  void aConnectedMemberIsAskedInEachRound() throws InterruptedException {
    activeSinceNanos = world.clock().nanos();
    passFiveRounds();

    assertThat(questions).hasSizeGreaterThan(3);
  }
}

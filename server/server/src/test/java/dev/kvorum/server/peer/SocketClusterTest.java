package dev.kvorum.server.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.LiveMember;
import dev.kvorum.member.Member;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.peer.PeerMonitor;
import dev.kvorum.member.peer.PeerService;
import dev.kvorum.server.net.EventLoops;
import dev.kvorum.testing.Await;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Three members that reach each other over sockets alone.
class SocketClusterTest {
  private static final int MEMBERS = 3;

  @TempDir Path root;

  private final EventLoops loops = new EventLoops(2);
  private final Map<String, PeerService> services = new ConcurrentHashMap<>();
  private final Map<String, List<String>> founders = new TreeMap<>();
  private final List<TestPort> ports = new ArrayList<>();
  private final List<TestMember> members = new ArrayList<>();

  @AfterEach
  void end() throws Exception {
    for (TestMember each : members) {
      each.close();
    }
    loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
  }

  private void found() throws Exception {
    for (int i = 0; i < MEMBERS; i++) {
      TestPort port = new TestPort(loops);
      ports.add(port);
      founders.put("m" + i, List.of(port.url().text()));
    }
    for (int i = 0; i < MEMBERS; i++) {
      members.add(start(i, ports.get(i)));
    }
    for (TestMember each : members) {
      each.awaitReady();
    }
  }

  /// With a log so short that a lagging member needs a snapshot.
  private TestMember start(int at, TestPort port) throws Exception {
    return start(at, port, 0);
  }

  private TestMember start(int at, TestPort port, long nanosPerEntry) throws Exception {
    String name = "m" + at;
    MemberConfig config =
        MemberConfig.of(name, root.resolve(name))
            .withAdvertised(List.of(port.url().text()), List.of("http://127.0.0.1:1"))
            .withCluster(cluster -> cluster.withInitial(founders))
            .withLog(log -> log.withSnapshotEntries(200).withCatchupEntries(50));
    return new TestMember(LiveMember.withoutSyncs(config), port, loops, services, nanosPerEntry);
  }

  private void restart(int at) throws Exception {
    members.set(at, start(at, new TestPort(loops, ports.get(at).address())));
  }

  private TestMember leader() {
    Await.until("a leader", () -> members.stream().anyMatch(each -> each.member.isLeader()));
    return members.stream().filter(each -> each.member.isLeader()).findFirst().orElseThrow();
  }

  private int follower() {
    TestMember leader = leader();
    return members.getFirst() == leader ? 1 : 0;
  }

  private void converge() throws Exception {
    TestMember leader = leader();
    long index = leader.member.appliedIndex();
    long revision = leader.member.currentRevision();
    for (TestMember each : members) {
      Await.until("applied " + index, () -> each.member.appliedIndex() >= index);
      assertThat(each.hash(revision)).isEqualTo(leader.hash(revision));
    }
  }

  private static byte[] value(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void theStatusTravelsOnTheRaftStreams() throws Exception {
    found();
    for (TestMember each : members) {
      Await.until(
          "the first answers",
          () -> each.member.peerView().peers().stream().filter(peer -> peer.serves(PeerMonitor.STATUS)).count() == 2);
    }
    services.clear(); // no question gets an answer any more
    Member monitor = members.getFirst().member;
    Member other = members.getLast().member;

    for (int i = 0; i < 2; i++) {
      members.getLast().put("key", value("value"));
      long index = other.appliedIndex();
      Await.until(
          "the new status", () -> monitor.peerView().of(other.memberId()).report().getAppliedIndex() >= index);
    }
  }

  @Test
  void aMemberThatAcceptsNoRequestIsDownAlthoughItsStreamsWork() throws Exception {
    found();
    Member monitor = members.getFirst().member;
    long other = members.getLast().member.memberId();
    Await.until("the link is up", () -> monitor.peerView().of(other).link().isUp());

    String url = ports.getLast().url().text();
    PeerService service = Objects.requireNonNull(services.remove(url)); // questions do not go through the port here
    ports.getLast().refuseRequests(true);
    Await.until("the link is down", () -> !monitor.peerView().of(other).link().isUp());
    members.getLast().put("key", value("the streams still work"));

    ports.getLast().refuseRequests(false);
    services.put(url, service);
    Await.until("the link is up again", () -> monitor.peerView().of(other).link().isUp());
  }

  @Test
  void everyMemberTakesWritesAndAllHoldTheSame() throws Exception {
    found();
    for (int i = 0; i < 60; i++) {
      members.get(i % MEMBERS).put("k" + i, value("v" + i));
    }
    leader().put("large", new byte[1_000_000]);
    converge();
  }

  @Test
  void aMemberThatWasAwayCatchesUpFromTheLog() throws Exception {
    found();
    int away = follower();
    members.get(away).close();
    for (int i = 0; i < 20; i++) {
      leader().put("k" + i, value("v"));
    }
    restart(away);
    converge();
    members.get(away).put("back", value("again"));
  }

  /// More than a link holds, over a network that is slower than the leader.
  @Test
  void whatAMemberHasMissedIsSentOnce() throws Exception {
    found();
    int away = follower();
    members.get(away).close();
    int missed = 48;
    for (int i = 0; i < missed; i++) {
      leader().put("k" + i % 10, new byte[1_000_000]);
    }
    TestPort port = new TestPort(loops, ports.get(away).address());
    members.set(away, start(away, port, TimeUnit.MILLISECONDS.toNanos(20)));
    converge();
    assertThat(members.get(away).entriesHeard.get()).isLessThan(2 * missed);
  }

  @Test
  void aMemberThatMissedTooMuchIsSentTheDatabase() throws Exception {
    found();
    int away = follower();
    members.get(away).close();
    for (int i = 0; i < 500; i++) {
      leader().put("k" + i % 50, new byte[10_000]);
    }
    restart(away);
    converge();
    members.get(away).put("back", value("again"));
    String sender = Long.toHexString(leader().member.memberId());
    assertThat(members.get(away).metrics.snapshotsReceived.labels(sender).value()).isPositive();
  }
}

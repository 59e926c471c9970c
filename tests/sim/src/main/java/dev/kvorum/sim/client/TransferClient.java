package dev.kvorum.sim.client;

import dev.kvorum.api.etcdserverpb.MoveLeaderRequest;
import dev.kvorum.member.consensus.LeaderTransfers;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.world.Scheduler;
import java.util.List;
import java.util.SplittableRandom;

/// An operator that transfers the leadership: usually a valid request to the leader, and sometimes with a wrong
/// recipient or target. Half of the transfers pass on the remaining TTLs, as those of the placement policy do.
public final class TransferClient {
  private static final long TIMEOUT_NANOS = 10_000_000_000L;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final Caller caller;
  private int transfers;

  public TransferClient(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    this.caller = new Caller(cluster, random.split(), "transfer");
  }

  public void begin() {
    scheduler.spawn(
        null,
        "transfer",
        () -> {
          while (!cluster.isHealing()) {
            scheduler.sleep(random.nextLong(5_000_000_000L));
            Node asked = random.nextInt(6) == 0 ? cluster.anyUp(random) : cluster.leader();
            List<Node> members = cluster.members();
            if (asked != null && !members.isEmpty()) {
              move(asked, members.get(random.nextInt(members.size())));
            }
          }
        });
  }

  private void move(Node asked, Node heir) {
    MoveLeaderRequest request = MoveLeaderRequest.newBuilder().setTargetID(heir.id()).build();
    boolean passesTtls = transfers++ % 2 == 1 && heir.isReady();
    Heard heard =
        caller.ask(
            asked,
            TIMEOUT_NANOS,
            (member, from, reply) -> {
              member.maintenance().moveLeader(request, from, cluster.placementJudge().moving(member, heir, reply));
              if (passesTtls) { // Raft ignores a second transfer to the same target
                member.transfers().transferTo(heir.id(), LeaderTransfers.Ttls.REMAINING, () -> {}, _ -> {});
              }
            });
    String came =
        switch (heard) {
          case Heard.Answered _ -> "moved";
          case Heard.Refused refused -> "refused: " + refused.why().getMessage();
          case Heard.NotAsked _ -> "not asked";
          case Heard.Nothing _ -> "no answer";
        };
    scheduler.trace().event(scheduler.now(), "transfer", asked.name() + " to " + heir.name() + " " + came);
  }

  /// In the recovery phase: transfers the leadership to the voter `heir`, and returns whether it leads in time.
  public boolean insist(Node heir, long withinNanos) {
    long deadline = scheduler.now() + withinNanos;
    while (scheduler.now() < deadline) {
      Node leader = cluster.leader();
      if (leader == heir) {
        return true;
      }
      if (leader != null) {
        move(leader, heir);
      }
      scheduler.sleep(100_000_000);
    }
    return false;
  }
}

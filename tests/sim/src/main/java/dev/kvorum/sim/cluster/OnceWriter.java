package dev.kvorum.sim.cluster;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.Member;
import dev.kvorum.sim.client.KvClient;
import dev.kvorum.sim.client.Memory;
import dev.kvorum.sim.client.Requests;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;

/// Writes new keys at any member that has a leader, for ever. Run it on a strand.
///
/// @param onWrite hears each acknowledged write
record OnceWriter(
    Cluster cluster, SplittableRandom random, List<Node> machines, BiConsumer<Bytes, SuccessorJudge.Write> onWrite)
    implements Runnable {
  /// Of the keys, which are written once and never deleted.
  static final String KEY_PREFIX = "once/";

  private static final long PAUSE_NANOS_MAX = 250_000_000L;

  @Override
  public void run() {
    KvClient client = new KvClient(cluster, random.split(), new Memory(), new Requests(random.split(), 1, 1), 9);
    for (int number = 0; ; number++) {
      Node node = machines.get(random.nextInt(machines.size()));
      Member member = node.member();
      Bytes key = Bytes.utf8(KEY_PREFIX + number);
      if (member != null && node.isReady() && member.hasLeader()
          && client.insist(Request.Put.of(key, key), node, 1) instanceof Answer.Put put && member == node.member()) {
        onWrite.accept(key, new SuccessorJudge.Write(member.clusterId(), put.revision()));
      }
      cluster.scheduler().sleep(random.nextLong(PAUSE_NANOS_MAX));
    }
  }
}

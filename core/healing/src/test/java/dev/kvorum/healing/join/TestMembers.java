package dev.kvorum.healing.join;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/// Member `n` has the ID `n`, the name `mn` and one peer URL.
final class TestMembers {
  static final long CLUSTER = 77;
  static final long OTHER_CLUSTER = 78;

  /// The tests of all inputs ask for the same few values many thousand times.
  private static final List<List<ClusterMember>> VOTERS =
      IntStream.range(0, 10).mapToObj(count -> LongStream.rangeClosed(1, count).mapToObj(n -> voter(n)).toList())
          .toList();
  private static final Map<List<Long>, MemberConfig> CONFIGS = new ConcurrentHashMap<>();

  private TestMembers() {}

  static List<String> urls(long n) {
    return List.of("http://m" + n + ":2380");
  }

  static ClusterMember voter(long n) {
    return ClusterMember.voter(n, urls(n)).withAttributes("m" + n, List.of("http://m" + n + ":2379"));
  }

  static ClusterMember learner(long n) {
    return ClusterMember.learner(n, urls(n)).withAttributes("m" + n, List.of());
  }

  static List<ClusterMember> voters(int count) {
    return VOTERS.get(count);
  }

  /// Of member `n` in a list of `count`.
  static MemberConfig config(long n, int count) {
    return CONFIGS.computeIfAbsent(List.of(n, (long) count), _ -> newConfig(n, count));
  }

  private static MemberConfig newConfig(long n, int count) {
    Map<String, List<String>> listed = new TreeMap<>();
    voters(count).forEach(member -> listed.put(member.name(), member.peerUrlsOrNone()));
    return MemberConfig.of("m" + n, Path.of("/data"))
        .withAdvertised(urls(n), List.of())
        .withCluster(cluster -> cluster.withInitial(listed))
        .withHealing(HealingOptions::withSelfHeal);
  }

  static MemberStatus.Builder running(long n, List<ClusterMember> members) {
    return MemberStatus.newBuilder()
        .setPhase(MemberStatus.Phase.RUNNING)
        .setClusterId(CLUSTER)
        .setMemberId(n)
        .setIsReady(true)
        .setJoinsAutomatically(true)
        .addAllMembers(members.stream().map(Statuses::listed).toList());
  }

  static Answers.Answer answer(long n, MemberStatus.Builder status) {
    return new Answers.Answer(urls(n), status.build(), null);
  }

  static Answers.Answer failure(long n, GrpcCode code) {
    return new Answers.Answer(urls(n), MemberStatus.getDefaultInstance(), EtcdException.of(code, "no"));
  }
}

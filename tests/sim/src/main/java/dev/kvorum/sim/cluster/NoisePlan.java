package dev.kvorum.sim.cluster;

import dev.kvorum.member.Member;
import dev.kvorum.member.config.BatchSizes;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.quota.PrefixQuota;
import dev.kvorum.sim.client.Noise;
import java.util.List;
import java.util.SplittableRandom;

/// The part of a [Scenario] that concerns fair admission.
///
/// @param isNoisy whether the run has noisy clients
/// @param isFair whether the members have `--fair-admission`
/// @param inlineKeys like the next two, as in [BatchSizes]
/// @param prefixBytesMax a quota for the noisy clients' keys, history included; or [PrefixQuota#NO_LIMIT]
public record NoisePlan(
    boolean isNoisy, boolean isFair, int inlineKeys, int windowCost, int waitingRequests, long prefixBytesMax) {
  static final NoisePlan NONE =
      new NoisePlan(
          false, true, BatchSizes.DEFAULT.inlineKeys(), BatchSizes.DEFAULT.windowCost(),
          BatchSizes.DEFAULT.waitingRequests(), PrefixQuota.NO_LIMIT);

  /// With these limits, some dozen requests fill the window and the queues.
  static NoisePlan draw(SplittableRandom random) {
    if (random.nextBoolean()) {
      return NONE;
    }
    return new NoisePlan(
        true, random.nextInt(10) > 0, 1 << random.nextInt(4), 3_072 << random.nextInt(4), 64 << random.nextInt(3),
        random.nextInt(4) == 0 ? 512L << random.nextInt(6) : PrefixQuota.NO_LIMIT);
  }

  NoisePlan withoutQuota() {
    return new NoisePlan(isNoisy, isFair, inlineKeys, windowCost, waitingRequests, PrefixQuota.NO_LIMIT);
  }

  void setQuota(Member member) {
    if (prefixBytesMax != PrefixQuota.NO_LIMIT) {
      member.quotas().set(List.of(new PrefixQuota(Noise.FROM, prefixBytesMax, PrefixQuota.NO_LIMIT, true, false)));
    }
  }

  MemberConfig configure(MemberConfig config) {
    return config
        .withRequests(requests -> requests.withFair(isFair))
        .withBatches(config.batches().withAdmission(inlineKeys, windowCost, waitingRequests));
  }
}

package dev.kvorum.inspect.diagnosis;

import com.google.protobuf.ByteString;
import dev.kvorum.api.doctor.QuotaFacts;
import dev.kvorum.api.inspectpb.PeerFacts;
import dev.kvorum.api.inspectpb.QuotaUsage;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.quota.PrefixQuota;
import dev.kvorum.member.quota.QuotaStatus;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The quotas by prefix in the members' facts, as far as one user may see them.
///
/// @param readsAllOf whether the user may read all keys with a prefix
/// @param isRoot other users learn neither the name nor the content of the quota file
record QuotaReport(Predicate<Bytes> readsAllOf, boolean isRoot) {
  static QuotaUsage encode(QuotaStatus status) {
    PrefixQuota quota = status.quota();
    return QuotaUsage.newBuilder()
        .setPrefix(ByteString.copyFrom(quota.prefix().array()))
        .setMaxBytes(quota.bytesMax())
        .setMaxKeys(quota.keysMax())
        .setCountsHistory(quota.countsHistory())
        .setIsWarnOnly(quota.isWarnOnly())
        .setBytes(status.used().bytes())
        .setKeys(status.used().keys())
        .setIsRefusing(status.isRefusing())
        .build();
  }

  QuotaFacts factsOf(PeerFacts told) {
    String settings = told.getQuotasList().stream().map(QuotaReport::settingsOf).collect(Collectors.joining());
    String error = told.getQuotaFileError();
    return new QuotaFacts(
        settings, visible(told).map(QuotaReport::decode).toList(),
        isRoot || error.isEmpty() ? error : "its log has the reason.");
  }

  /// The quotas of `own`, with the refusals of all members.
  List<QuotaUsage> rows(PeerFacts own, Collection<PeerFacts> all) {
    Set<ByteString> refusing =
        all.stream()
            .flatMap(facts -> facts.getQuotasList().stream())
            .filter(QuotaUsage::getIsRefusing)
            .map(QuotaUsage::getPrefix)
            .collect(Collectors.toSet());
    return visible(own).map(row -> row.toBuilder().setIsRefusing(refusing.contains(row.getPrefix())).build()).toList();
  }

  private Stream<QuotaUsage> visible(PeerFacts told) {
    return told.getQuotasList().stream().filter(row -> readsAllOf.test(quotaOf(row).prefix()));
  }

  private static String settingsOf(QuotaUsage row) {
    PrefixQuota quota = quotaOf(row);
    return quota.label() + "\t" + quota.bytesMax() + " " + quota.keysMax() + " " + quota.countsHistory() + " "
        + quota.isWarnOnly() + "\n";
  }

  private static QuotaFacts.Quota decode(QuotaUsage row) {
    return new QuotaFacts.Quota(
        quotaOf(row).label(), row.getBytes(), row.getMaxBytes(), row.getKeys(), row.getMaxKeys(),
        row.getCountsHistory(), row.getIsWarnOnly(), row.getIsRefusing());
  }

  private static PrefixQuota quotaOf(QuotaUsage row) {
    return new PrefixQuota(
        Bytes.wrap(row.getPrefix().toByteArray()), row.getMaxBytes(), row.getMaxKeys(), row.getCountsHistory(),
        row.getIsWarnOnly());
  }
}

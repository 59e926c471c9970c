package dev.kvorum.node;

import dev.kvorum.member.quota.PrefixQuota;
import java.io.IOException;
import java.util.List;

/// Where a node reads its quotas by prefix: at its start, and then every second. One thread at a time.
@FunctionalInterface
public interface QuotaSource {
  /// May block.
  ///
  /// @throws IOException with a sentence for the operator
  List<PrefixQuota> read() throws IOException;
}

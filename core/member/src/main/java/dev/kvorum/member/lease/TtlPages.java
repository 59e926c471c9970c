package dev.kvorum.member.lease;

import com.google.protobuf.BytesValue;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.state.lease.RemainingTtl;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The call with which a new leader fetches the remaining TTLs from the leader before it. Both messages are lists of
/// numbers, as those of [RenewalBatch]. A request can be repeated.
final class TtlPages {
  static final PeerMethod<BytesValue, BytesValue> METHOD =
      new PeerMethod<>("remaining-ttls", BytesValue.parser(), BytesValue.parser());

  /// Half of what an answer between members may hold.
  static final int LEASES_MAX = 32_768;

  private TtlPages() {}

  /// @param term in which the asked member has led
  /// @param appliedIndex of the new leader when it began to lead
  /// @param offset the `next` of the page before, or 0
  record Query(long term, long appliedIndex, long offset) {
    BytesValue encode() {
      return RenewalBatch.encode(List.of(term, appliedIndex, offset));
    }

    /// @return null if the message is malformed
    static @Nullable Query decode(BytesValue message) {
      List<Long> numbers = RenewalBatch.decode(message);
      return numbers.size() < 3 || numbers.get(2) < 0
          ? null
          : new Query(numbers.get(0), numbers.get(1), numbers.get(2));
    }
  }

  /// @param next the offset of the next page, or 0 if this is the last
  record Page(long next, List<RemainingTtl> ttls) {
    static final Page EMPTY = new Page(0, List.of());

    BytesValue encode() {
      List<Long> numbers = new ArrayList<>(1 + 2 * ttls.size());
      numbers.add(next);
      for (RemainingTtl ttl : ttls) {
        numbers.add(ttl.id());
        numbers.add(ttl.nanos());
      }
      return RenewalBatch.encode(numbers);
    }

    static Page decode(BytesValue message) {
      List<Long> numbers = RenewalBatch.decode(message);
      List<RemainingTtl> ttls = new ArrayList<>(numbers.size() / 2);
      for (int at = 1; at + 1 < numbers.size(); at += 2) {
        ttls.add(new RemainingTtl(numbers.get(at), numbers.get(at + 1)));
      }
      return numbers.isEmpty() ? EMPTY : new Page(numbers.getFirst(), ttls);
    }
  }
}

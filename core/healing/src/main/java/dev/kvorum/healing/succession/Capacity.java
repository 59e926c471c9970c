package dev.kvorum.healing.succession;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.env.ByteSize;
import dev.kvorum.healing.join.SetAside;
import dev.kvorum.state.StateInventory;
import java.util.Comparator;
import java.util.List;

/// Checks that the members can hold the data of a successor. Pure functions, which throw a refusal as an
/// [EtcdException].
final class Capacity {
  private Capacity() {}

  static void requireRoom(long databaseBytes, List<MemberState> members) {
    for (MemberState member : members) {
      if (member.getFreeBytes() < databaseBytes) {
        long freeBytes = Math.max(member.getFreeBytes(), member.getDiskFreeBytes()); // Kvorum 1.0 tells only the first
        throw PlanRules.refusal(
            member.getName() + " has no room: it needs " + ByteSize.text(databaseBytes + member.getWalBytes())
                + " for the database and a new WAL, and has " + ByteSize.text(freeBytes) + " free. Free some space, or"
                + " delete directories in " + SetAside.NAME);
      }
    }
  }

  /// The member with the least memory for keys. Kvorum 1.0 does not tell its limit.
  ///
  /// @param members not only of Kvorum 1.0
  static MemberState smallest(List<MemberState> members) {
    return members.stream()
        .filter(member -> member.getKeyBytesMax() > 0)
        .min(Comparator.comparingLong(MemberState::getKeyBytesMax))
        .orElseThrow();
  }

  static EtcdException tooManyKeys(MemberState member) {
    return PlanRules.refusal(
        "the keys and leases need more memory than the " + ByteSize.text(member.getKeyBytesMax()) + " that "
            + member.getName() + " has for them. Give the members more memory, with KVORUM_MEMORY or a higher limit of"
            + " their containers");
  }

  /// A database that is only large because of its history is accepted, because a defragmentation shrinks it.
  static void requireQuota(StateInventory data, List<MemberState> members) {
    for (MemberState member : members) {
      if (exceedsQuota(data.keys().liveBytes(), member)) {
        throw PlanRules.refusal(
            "the keys and values take " + ByteSize.text(data.keys().liveBytes()) + ", and the quota of "
                + member.getName() + " is " + ByteSize.text(member.getQuotaBytes()) + ". Raise --quota-backend-bytes");
      }
    }
  }

  static boolean exceedsQuota(long bytes, MemberState member) {
    return member.getQuotaBytes() > 0 && bytes > member.getQuotaBytes();
  }
}

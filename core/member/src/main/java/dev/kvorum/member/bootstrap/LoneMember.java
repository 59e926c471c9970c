package dev.kvorum.member.bootstrap;

import dev.kvorum.member.apply.Memberships;
import dev.kvorum.raft.ConfChange;
import dev.kvorum.raft.ConfChangeCodec;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.raft.HardState;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MembershipChange;
import dev.kvorum.state.membership.MembershipView;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Makes a member its whole cluster.
///
/// `--force-new-cluster` is the way out when a majority is lost for good: the log goes on with entries that remove
/// everyone else, and all of it is declared committed. They are ordinary configuration changes, so whoever replays this
/// log later comes to the same members. Source: `wal-snap-format.md` §5.6.
///
/// etcd drops what this member has not heard to be committed. But it hears so only with the next message, and by then
/// clients have their answers: the last writes before the loss would be gone.
final class LoneMember {
  /// The address etcd, too, gives to a member that its own cluster does not know.
  private static final String PEER_URL = "http://localhost:2380";

  private final long self;
  private final MembershipView members;
  private final long applied;

  /// @param members as of entry `applied`
  LoneMember(long self, MembershipView members, long applied) {
    this.self = self;
    this.members = members;
    this.applied = applied;
  }

  /// What to go on with.
  ///
  /// @param entries all that follow the start
  /// @param appended the new ones among them, at their end; to be written before anything else
  record Forced(HardState hardState, List<Entry> entries, List<Entry> appended) {}

  Forced force(HardState hardState, List<Entry> entries) {
    long last = entries.isEmpty() ? Math.max(hardState.commit(), applied) : entries.getLast().index();
    TreeMap<Long, Boolean> learning = after(entries);
    List<Entry> appended = new ArrayList<>();
    for (MembershipChange change : changes(learning)) {
      appended.add(
          new Entry(
              EntryType.CONF_CHANGE,
              hardState.term(),
              last + 1 + appended.size(),
              ConfChangeCodec.encode(Memberships.toRaft(0, change))));
    }
    List<Entry> all = new ArrayList<>(entries);
    all.addAll(appended);
    return new Forced(new HardState(hardState.term(), hardState.vote(), last + appended.size()), all, appended);
  }

  private List<MembershipChange> changes(TreeMap<Long, Boolean> learning) {
    List<MembershipChange> changes = new ArrayList<>();
    @Nullable Boolean learns = learning.get(self);
    if (learns == null) {
      changes.add(MembershipChange.add(0, ClusterMember.voter(self, List.of(PEER_URL))));
    } else if (learns) {
      changes.add(MembershipChange.promote(0, self));
    }
    for (long id : learning.keySet()) {
      if (id != self) {
        changes.add(MembershipChange.remove(0, id));
      }
    }
    return changes;
  }

  /// Who belongs to the cluster, and whether as a learner, once `entries` are applied.
  private TreeMap<Long, Boolean> after(List<Entry> entries) {
    TreeMap<Long, Boolean> learning = new TreeMap<>(Long::compareUnsigned);
    members.members().forEach(member -> learning.put(member.id(), member.isLearner()));
    for (Entry entry : entries) {
      if (entry.index() > applied && entry.type() == EntryType.CONF_CHANGE) {
        ConfChange.V1 change = ConfChangeCodec.decodeV1(entry.data());
        switch (change.type()) {
          case ADD_NODE -> learning.put(change.nodeId(), false);
          case ADD_LEARNER_NODE -> learning.put(change.nodeId(), true);
          case REMOVE_NODE -> learning.remove(change.nodeId());
          case UPDATE_NODE -> {}
        }
      }
    }
    return learning;
  }
}

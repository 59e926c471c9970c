package dev.kvorum.member.apply;

import dev.kvorum.env.Bytes;
import dev.kvorum.raft.ConfChange;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.Snapshot;
import dev.kvorum.state.membership.MembershipChange;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.state.schema.Version;
import dev.kvorum.wal.V2MembershipJson;
import java.util.ArrayList;
import java.util.List;

/// Converts the membership to Raft's configuration, and to the v2 document that etcd 3.6 reads from a `.snap` file.
public final class Memberships {
  private Memberships() {}

  /// Converts a change to Raft's form.
  ///
  /// @param id the proposer's request ID
  public static ConfChange.V1 toRaft(long id, MembershipChange change) {
    return new ConfChange.V1(
        id, ConfChange.Type.values()[change.type().ordinal()], change.nodeId(), change.context());
  }

  static MembershipChange ofRaft(ConfChange.V1 change) {
    return new MembershipChange(
        change.id(), MembershipChange.Type.values()[change.type().ordinal()], change.nodeId(), change.context());
  }

  /// etcd never makes joint configurations, so voters and learners are all there is.
  public static ConfState confState(MembershipView view) {
    List<Long> voters = new ArrayList<>();
    List<Long> learners = new ArrayList<>();
    for (var member : view.members()) {
      (member.isLearner() ? learners : voters).add(member.id());
    }
    return ConfState.of(voters, learners);
  }

  /// A Raft snapshot at the entry that has `index` and `term`.
  public static Snapshot snapshot(MembershipView view, long index, long term) {
    return new Snapshot(v2Document(view, index), confState(view), index, term);
  }

  private static Bytes v2Document(MembershipView view, long index) {
    List<V2MembershipJson.V2Member> members = new ArrayList<>();
    for (var member : view.members()) {
      List<String> published = member.clientUrls().isEmpty() ? null : member.clientUrls();
      members.add(
          new V2MembershipJson.V2Member(
              member.id(), member.peerUrlsOrNone(), member.isLearner(), member.name(), published));
    }
    Version version = view.clusterVersion();
    return V2MembershipJson.encode(members, view.removedIds(), version == null ? null : version.toString(), index);
  }
}

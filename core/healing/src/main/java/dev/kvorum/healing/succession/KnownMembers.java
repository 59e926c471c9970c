package dev.kvorum.healing.succession;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.healingpb.KnownMember;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StoredMembers;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.healing.join.Statuses;
import dev.kvorum.member.bootstrap.CheckedFile;
import dev.kvorum.member.peer.PeerView;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The file `member/known-members`: the last ID and settings that this member has seen at each peer URL. A plan needs
/// them for members that do not answer, and to tell a removed member from a lost one.
///
/// Any thread may read. The owner of [OwnState] changes it.
final class KnownMembers {
  private static final int MEMBERS_MAX = 64;

  private final CheckedFile file;
  private volatile List<KnownMember> all = List.of();

  KnownMembers(CheckedFile file) {
    this.file = file;
  }

  List<KnownMember> all() {
    return all;
  }

  /// A damaged file counts as empty, because the running member writes it anew.
  ///
  /// @param isObsolete whether an operator has forced a new cluster
  void load(Disk disk, boolean isObsolete) throws IOException {
    all = List.of();
    try {
      if (isObsolete) {
        disk.delete(file.path());
      } else if (disk.exists(file.path())) {
        all = StoredMembers.parseFrom(file.read()).getMembersList();
      }
    } catch (CorruptionException | InvalidProtocolBufferException e) {
      disk.delete(file.path());
    }
  }

  /// Records the present members. Writes the file only if something has changed.
  void update(List<ClusterMember> members, PeerView peers) throws IOException {
    List<KnownMember> next = new ArrayList<>();
    for (ClusterMember member : members) {
      next.add(describe(member, peers.of(member.id()).status()));
    }
    all.stream()
        .filter(former -> Statuses.memberAt(members, former.getMember().getPeerUrlsList()) == null)
        .limit(Math.max(0, MEMBERS_MAX - members.size()))
        .forEach(next::add);
    if (!next.equals(all)) {
      file.write(StoredMembers.newBuilder().addAllMembers(next).build().toByteArray());
      all = List.copyOf(next);
    }
  }

  private KnownMember describe(ClusterMember member, @Nullable MemberStatus status) {
    KnownMember before = at(all, member.peerUrlsOrNone());
    KnownMember.Builder known = before == null ? KnownMember.newBuilder() : before.toBuilder();
    boolean isSame = known.getMember().getId() == member.id();
    boolean isJoining = status != null ? !status.getIsReadReplica() : !isSame || known.getIsJoining();
    if (status != null && status.hasSettings()) {
      known.setSettings(status.getSettings());
    }
    // A leader also removes a read replica that has not started under its ID, and adds it again.
    return known.setMember(Statuses.listed(member))
        .setIsJoining(member.isLearner() && (isJoining || !member.isStarted()))
        .build();
  }

  static @Nullable KnownMember at(List<KnownMember> members, List<String> peerUrls) {
    return members.stream()
        .filter(known -> !Collections.disjoint(known.getMember().getPeerUrlsList(), peerUrls))
        .findFirst()
        .orElse(null);
  }
}

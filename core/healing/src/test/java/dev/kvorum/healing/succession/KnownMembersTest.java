package dev.kvorum.healing.succession;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.healingpb.KnownMember;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.placementpb.PlacementReport;
import dev.kvorum.env.Disks;
import dev.kvorum.member.bootstrap.CheckedFile;
import dev.kvorum.member.peer.Link;
import dev.kvorum.member.peer.PeerState;
import dev.kvorum.member.peer.PeerView;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KnownMembersTest {
  /// A plan leaves out a removed member, unless it was joining.
  @Test
  void aReadReplicaIsJoiningUntilItHasStarted(@TempDir Path directory) throws IOException {
    KnownMembers known = new KnownMembers(new CheckedFile(Disks.ofThisMachine(), directory.resolve("known-members")));
    ClusterMember added = ClusterMember.learner(3, List.of("http://m3:2380"));
    MemberStatus replica = MemberStatus.newBuilder().setIsReadReplica(true).build();
    PeerState peer =
        new PeerState(
            new Link(3, true, 0), PeerState.Program.KVORUM, List.of(), replica, true,
            PlacementReport.getDefaultInstance(), 0, 0);
    PeerView peers = new PeerView(List.of(peer));

    known.update(List.of(added), peers);
    assertThat(known.all()).singleElement().matches(KnownMember::getIsJoining);

    known.update(List.of(added.withAttributes("m3", List.of("http://m3:2379"))), peers);
    assertThat(known.all()).singleElement().matches(member -> !member.getIsJoining());
  }
}

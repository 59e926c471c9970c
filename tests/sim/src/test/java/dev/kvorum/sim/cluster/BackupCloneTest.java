package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.MemberUpdateRequest;
import dev.kvorum.backup.format.History;
import dev.kvorum.backup.restore.Verification;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// A clone writes a history of its own, and an ordinary change of a member continues the history.
class BackupCloneTest {
  @ParameterizedTest
  @CsvSource({"3, FORCED", "1, FORCED", "1, OTHER_ADDRESS", "1, COPIED_FILES"})
  void aCloneOfAQuietClusterLeavesItsHistoryAlone(int members, Clone.Kind kind) {
    BackupStage run = new BackupStage(members);
    run.backup.checkClone(kind);
    run.write(3);

    Verification.Report report = run.examine();
    assertThat(report.problems()).isEmpty();
    assertThat(report.gaps()).isEmpty();
    assertThat(run.backup.awaitCatchUp()).isEqualTo(run.history);
    assertThat(run.store.list("")).hasSize(2);
  }

  @Test
  void aClusterThatStartsOnCopiesOfAllVolumesBeginsOneNewHistory() {
    BackupStage run = new BackupStage(3);
    run.cluster.nodes().forEach(Node::kill);
    List<String> before = run.objects();
    run.cluster.nodes().forEach(node -> copyFiles(run, node));
    History next = run.backup.awaitCatchUp();
    run.stage.pass(2 * SECOND);
    run.leader().kill();
    run.write(3);

    assertThat(run.examine().problems()).isEmpty();
    assertThat(run.backup.awaitCatchUp()).isEqualTo(next).isNotEqualTo(run.history);
    assertThat(run.objects()).isEqualTo(before);
  }

  @Test
  void membersThatMoveToNewVolumesOneAtATimeKeepTheHistory() {
    BackupStage run = new BackupStage(3);
    for (Node node : run.cluster.nodes()) {
      copyFiles(run, node);
      run.await(node::isReady);
      run.write(3);
      run.stage.pass(3 * SECOND);
    }
    run.assertOneHistory(0);
  }

  @Test
  void aCopiedMemberThatLeadsAtOnceGetsTheHistoryFromTheOthers() {
    BackupStage run = new BackupStage(3);
    Node copied = run.leader();
    List<Node> others = run.cluster.nodes().stream().filter(node -> node != copied).toList();
    for (int tries = 0; tries == 0 || (run.leader() != copied && tries < 20); tries++) {
      others.forEach(Node::kill);
      copyFiles(run, copied);
    }
    assertThat(run.leader()).isEqualTo(copied);
    run.write(3);
    run.assertOneHistory(0);
  }

  @Test
  void aLoneMemberWithAnUpdatedPeerUrlKeepsTheHistory() {
    BackupStage run = new BackupStage(1);
    Node node = run.leader();
    List<String> urls = Node.urls("moved");
    CompletableFuture<Object> updated = new CompletableFuture<>();
    MemberUpdateRequest request = MemberUpdateRequest.newBuilder().setID(node.id()).addAllPeerURLs(urls).build();
    Reply<Encoded> reply = Reply.of(updated::complete, updated::completeExceptionally);
    HealingStage.memberOf(node).cluster().memberUpdate(request, Caller.LOCAL, reply);
    run.await(updated::isDone);
    assertThat(updated).isCompleted();
    for (List<String> advertised : List.of(Node.urls(node.name()), urls)) {
      node.advertise(advertised);
      node.stop();
      run.write(3);
      run.backup.awaitCatchUp();
    }
    run.assertOneHistory(0);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 3})
  void directoriesWithoutAStampFromAnEarlierReleaseKeepTheHistory(int members) throws IOException {
    BackupStage run = new BackupStage(members);
    for (Node node : run.cluster.nodes()) {
      new Volume(run.cluster, node).stopMachine();
      Path directory = node.config().memberDir();
      List<String> stamps = node.disk().list(directory).stream().filter(name -> name.contains("stamp")).toList();
      assertThat(stamps).hasSize(1);
      node.disk().delete(directory.resolve(stamps.getFirst()));
    }
    run.write(3);
    run.assertOneHistory(0);
  }

  private static void copyFiles(BackupStage run, Node node) {
    Volume volume = new Volume(run.cluster, node);
    volume.stopMachine();
    volume.restoreFiles(node.disk().copy());
  }
}

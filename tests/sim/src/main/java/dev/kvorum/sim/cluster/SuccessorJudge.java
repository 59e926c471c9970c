package dev.kvorum.sim.cluster;

import com.google.protobuf.ByteString;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.healingpb.Machine;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Digests;
import dev.kvorum.healing.join.SetAside;
import dev.kvorum.member.Member;
import dev.kvorum.member.apply.DryRun;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.wal.WalReading;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Judges each successor when its founder starts. The other members still have their old data then.
final class SuccessorJudge {
  static final String ONE_SUCCESSOR_JUDGE = "one successor";
  static final String DATA_JUDGE = "a successor has the right data";

  private final Cluster cluster;
  /// By the ID of the cluster that they would found.
  private final Map<Long, Plan> plans = new HashMap<>();
  /// In the order of their founding.
  private final List<Long> clusterIds = new ArrayList<>();
  private final Map<Bytes, Write> acknowledged = new LinkedHashMap<>();
  private final Map<ByteString, Set<Bytes>> keysBySnapshot = new HashMap<>();
  private boolean hasUnrelatedClusters;

  record Write(long clusterId, long revision) {}

  /// What a member directory holds, if its whole log is applied.
  record Content(long clusterId, long revision, Set<Bytes> keys) {}

  SuccessorJudge(Cluster cluster) {
    this.cluster = cluster;
  }

  void planned(Plan plan) {
    if (plan.getFounderId() != 0) {
      plans.putIfAbsent(plan.getResult().getClusterId(), plan);
    }
  }

  void acknowledged(Bytes key, Write write) {
    acknowledged.put(key, write);
  }

  Map<Bytes, Write> acknowledged() {
    return Collections.unmodifiableMap(acknowledged);
  }

  List<Write> writes() {
    return List.copyOf(acknowledged.values());
  }

  /// Whether empty members have founded a second cluster. The members cannot know which is right.
  boolean hasUnrelatedClusters() {
    return hasUnrelatedClusters;
  }

  /// The database of `node`, as `etcdctl snapshot save` gives it. Null if it has none.
  byte @Nullable [] saveSnapshot(Node node) {
    SimDisk disk = node.disk().copy();
    try (StateMachine machine = StateMachine.open(disk, node.config().dbFile(), StateOptions.defaults());
        BackendSnapshot pages = machine.backend().openSnapshot()) {
      ByteBuffer bytes = ByteBuffer.allocate((int) pages.sizeBytes());
      while (bytes.hasRemaining()) {
        pages.read(bytes);
      }
      keysBySnapshot.put(ByteString.copyFrom(Digests.sha256().digest(bytes.array())), keysOf(machine));
      return machine.membership().clusterVersion() == null ? null : bytes.array();
    } catch (IOException none) {
      return null;
    }
  }

  void started(Node node, Member member) {
    long id = member.clusterId();
    if (clusterIds.contains(id)) {
      return;
    }
    Plan plan = plans.get(id);
    hasUnrelatedClusters |= plan == null && !clusterIds.isEmpty();
    if (plan != null) {
      cluster.count("run: successor after " + plan.getResult().getCommand().getKind()
          + (plan.hasBackupEnd() ? " from the backup" : "")
          + (plan.getResult().getCommand().getIsFounderLost() ? " with a lost founder" : ""));
      checkOthers(plan);
      checkData(node, plan, Objects.requireNonNull(read(node, node.config().memberDir())));
    }
    clusterIds.add(id);
  }

  private void checkOthers(Plan plan) {
    for (Plan other : unrelatedTo(plan)) {
      // A pledged member that meets an unrelated successor joins it, and can then take part in its successors.
      if (isFirstOfItsLine(other, plan) && isFirstOfItsLine(plan, other) && haveACommonMember(plan, other)) {
        cluster.found(
            ONE_SUCCESSOR_JUDGE,
            "%x and %x have a common member"
                .formatted(plan.getResult().getClusterId(), other.getResult().getClusterId()));
      }
    }
  }

  /// Whether `plan` descends from no successor that is already unrelated to `rival`.
  private boolean isFirstOfItsLine(Plan plan, Plan rival) {
    return unrelatedTo(rival).stream().noneMatch(earlier -> descends(plan, earlier));
  }

  /// The founded plans that are neither an ancestor nor a descendant of `plan`.
  private List<Plan> unrelatedTo(Plan plan) {
    return clusterIds.stream()
        .filter(plans::containsKey)
        .map(plans::get)
        .filter(other -> !descends(plan, other) && !descends(other, plan))
        .toList();
  }

  private boolean haveACommonMember(Plan one, Plan other) {
    return !Collections.disjoint(participants(one), participants(other));
  }

  private static boolean descends(Plan plan, Plan other) {
    return plan.getResult().getAncestorIdsList().contains(other.getResult().getClusterId());
  }

  private List<Node> participants(Plan plan) {
    List<String> names =
        plan.getResult().getMachinesList().stream().filter(Machine::getTakesPart).map(Machine::getName).toList();
    return cluster.nodes().stream().filter(node -> names.contains(node.name())).toList();
  }

  private void checkData(Node founder, Plan plan, Content successor) {
    ClusterCommand command = plan.getResult().getCommand();
    Set<Bytes> held = command.getKind() == Kind.RECOVER ? heldBySurvivors(founder, plan) : Set.of();
    Set<Bytes> saved = keysBySnapshot.get(command.getSnapshotSha256());
    if (saved != null && !saved.equals(successor.keys())) {
      cluster.found(DATA_JUDGE, "the keys are not those of the snapshot");
    }
    acknowledged.forEach(
        (key, write) -> {
          boolean isOfHistory = plan.getHistory().startsWith(HexFormat.of().toHexDigits(write.clusterId()));
          boolean isEarlier = write.revision() <= command.getRevision();
          boolean isThere = successor.keys().contains(key);
          if (held.contains(key) && !isThere) {
            cluster.found(DATA_JUDGE, "the recovery has lost " + key.toUtf8() + ", which a survivor holds");
          } else if (command.getRevision() != 0 && isOfHistory && isThere != isEarlier) {
            cluster.found(DATA_JUDGE, key.toUtf8() + " of " + write + " is wrong at " + command.getRevision());
          } else if (plan.getResult().getAncestorIdsList().contains(write.clusterId())
              && write.revision() >= successor.revision()) {
            cluster.found(DATA_JUDGE, "revision " + successor.revision() + " is not above that of " + write);
          }
        });
  }

  /// Only the data of the latest cluster counts. The founder has set its own aside.
  private Set<Bytes> heldBySurvivors(Node founder, Plan plan) {
    List<Content> contents = new ArrayList<>();
    for (Node node : participants(plan)) {
      Content content = read(node, node == founder ? lastSetAside(node) : node.config().memberDir());
      if (content != null) {
        contents.add(content);
      }
    }
    for (long ancestor : plan.getResult().getAncestorIdsList()) {
      List<Content> latest = contents.stream().filter(content -> content.clusterId() == ancestor).toList();
      if (!latest.isEmpty() || plan.getBackupEnd().getClusterId() == ancestor) {
        return latest.stream().flatMap(content -> content.keys().stream()).collect(Collectors.toSet());
      }
    }
    return Set.of();
  }

  private static Path lastSetAside(Node node) {
    Path root = node.config().dataDir().resolve(SetAside.NAME);
    try {
      Comparator<String> byNumber = Comparator.comparingInt(name -> Integer.parseInt(name.split("-", 2)[0]));
      return root.resolve(Collections.max(node.disk().copy().list(root), byNumber)).resolve("member");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Null without data.
  static @Nullable Content read(Node node, Path member) {
    SimDisk disk = node.disk().copy();
    Path wal = member.resolve("wal");
    try {
      WalSnapshot start = WalReading.findStart(disk, wal).snapshot();
      WalReading.Contents log = WalReading.read(disk, wal, start);
      try (StateMachine machine = StateMachine.open(disk, member.resolve("snap/db"), StateOptions.defaults())) {
        if (machine.backend().committedIndex() < start.index() || start.index() + log.entries().size() == 0) {
          return null;
        }
        DryRun.play(machine, log.entries());
        return new Content(log.metadata().clusterId(), machine.keys().currentRevision(), keysOf(machine));
      }
    } catch (IOException none) {
      return null;
    }
  }

  private static Set<Bytes> keysOf(StateMachine machine) throws IOException {
    machine.keys().committed(machine.backend().write(machine.backend().take()));
    Set<Bytes> keys = new HashSet<>();
    machine.backend().forEach(
        BucketName.KEY,
        (revision, record) -> {
          ProtoReader in = new ProtoReader(record.array());
          try {
            if (in.find(Pb.KeyValue.KEY)) {
              keys.add(Bytes.wrap(in.bytes()));
            }
          } catch (WireFormatException e) {
            throw new UncheckedIOException(e);
          }
        });
    keys.removeIf(key -> !key.toUtf8().startsWith(OnceWriter.KEY_PREFIX));
    return keys;
  }
}

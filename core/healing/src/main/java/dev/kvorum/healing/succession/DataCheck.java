package dev.kvorum.healing.succession;

import dev.kvorum.api.clusterpb.ClusterCommand.Kind;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.bolt.Bolt;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Checker;
import dev.kvorum.bolt.ReadTx;
import dev.kvorum.env.World;
import dev.kvorum.healing.join.SetAside;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.StateInventory;
import dev.kvorum.state.keys.TooManyKeysException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Reads the data that a plan would install, within the memory that the member can spare. Any thread, and blocks.
///
/// @param backup null if the member has none
record DataCheck(World world, MemberConfig config, OwnState own, @Nullable BackupAccess backup) {
  /// A member that is full of keys still spends this part of their memory on a check.
  private static final int SPARE_PARTS = 8;

  /// Completes the [StagedData] of the plan, and checks that the members can hold it. A recovery is the only way on, so
  /// only this member's memory can stop it.
  ///
  /// @param members those that take part, with this one
  /// @return empty if the backup cannot be replayed while this member has its own keys in memory
  /// @throws EtcdException if the members cannot hold the data
  Optional<StateInventory> stage(Plan plan, List<MemberState> members, BackupAccess.Progress progress)
      throws IOException {
    StagedData staged = new StagedData(world.disk(), config, plan);
    List<MemberState> judged = plan.getResult().getCommand().getKind() == Kind.RESTORE ? members : List.of();
    MemberState smallest = Capacity.smallest(Stream.concat(Stream.of(own.now().build()), judged.stream()).toList());
    try {
      if (staged.isSnapshot()) {
        staged.requireChecksum();
      } else {
        long keyBytesMax = Math.min(smallest.getKeyBytesMax(), spareBytes());
        staged.replay(Objects.requireNonNull(backup), keyBytesMax, watchingDisk(progress));
      }
      progress.report("verifying the data");
      StateInventory data = verify(staged.file(), smallest.getKeyBytesMax());
      Capacity.requireQuota(data, judged);
      return Optional.of(data);
    } catch (TooManyKeysException e) {
      if (e.bytesMax() < smallest.getKeyBytesMax()) {
        return Optional.empty();
      }
      throw Capacity.tooManyKeys(smallest);
    }
  }

  /// Keeps the staged data from filling the disk of a running member.
  private BackupAccess.Progress watchingDisk(BackupAccess.Progress progress) {
    return activity -> {
      if (new SetAside(world, config).freeBytes() == 0) {
        throw new IOException("the disk has no room for it");
      }
      progress.report(activity);
    };
  }

  /// Checks every page, and that a member could load the database.
  StateInventory verify(Path database, long keyBytesMax) throws IOException {
    try (Bolt bolt = Bolt.open(world.disk(), database, BoltOptions.reading());
        ReadTx tx = bolt.beginRead()) {
      List<String> findings = Checker.findings(tx);
      if (!findings.isEmpty()) {
        throw new IOException("the database is damaged: " + findings.getFirst());
      }
    }
    return StateInventory.read(world.disk(), database, workBytes(), keyBytesMax);
  }

  /// The memory for one pass over a database.
  long workBytes() {
    return Math.min(spareBytes(), own.keyBytesMax() / 2);
  }

  private long spareBytes() {
    long keyBytesMax = own.keyBytesMax();
    return Math.max(0, keyBytesMax - own.data().keyBytes()) + keyBytesMax / SPARE_PARTS;
  }
}

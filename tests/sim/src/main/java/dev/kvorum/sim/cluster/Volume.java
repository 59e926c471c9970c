package dev.kvorum.sim.cluster;

import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.simdisk.Survival;
import dev.kvorum.wal.WalReading;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;

/// Changes the files of one machine from outside, and records that in the [FaultLedger].
record Volume(Cluster cluster, Node node) {
  /// Ends the process. All that it has written becomes durable.
  void stopMachine() {
    node.kill();
    node.powerBack(Survival.EVERYTHING);
  }

  void wipe() {
    stopMachine();
    cluster.healingJudge().wiping(node);
    node.disk().become(new SimDisk());
    cluster.ledger().lost(node.id());
  }

  /// Replaces the member directory by new files with the content of `backup`, as `cp` does.
  void restoreFiles(SimDisk backup) {
    stopMachine();
    cluster.rollingBack(node, termOf(backup));
    cluster.ledger().copied(node.id());
    try {
      node.disk().deleteTree(node.config().memberDir());
      node.powerBack(Survival.EVERYTHING);
      for (Path file : Databases.filesBelow(backup, node.config().memberDir())) {
        node.disk().store(file, backup.contents(file));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Puts an image of the whole volume back. The files keep their creation times.
  void restoreImage(SimDisk image) {
    stopMachine();
    cluster.healingJudge().wiping(node);
    cluster.rollingBack(node, termOf(image));
    node.disk().become(image);
  }

  /// The term in the WAL of `copy`. No member may vote with an unreadable WAL, so that counts as the highest term.
  private long termOf(SimDisk copy) {
    Path wal = node.config().walDir();
    try {
      return WalReading.read(copy, wal, WalReading.findStart(copy, wal).snapshot()).hardState().term();
    } catch (IOException unreadable) {
      return Long.MAX_VALUE;
    }
  }

  /// @return false if the database does not have the value
  boolean changeCanary() {
    try {
      boolean isChanged = Canary.change(node.disk(), node.config().dbFile());
      if (isChanged) {
        cluster.ledger().changedCanary(node.id(), false);
      }
      return isChanged;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// Stops the machine, changes the value, and deletes the checksums, so that the next start accepts the value.
  boolean changeCanaryAndChecksums() {
    stopMachine();
    if (!changeCanary()) {
      return false;
    }
    cluster.ledger().changedCanary(node.id(), true);
    try {
      node.disk().delete(node.config().memberDir().resolve("db-checksums"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    node.powerBack(Survival.EVERYTHING);
    return true;
  }

  /// Undoes [#changeCanaryAndChecksums].
  void repairCanary() {
    stopMachine();
    try {
      Canary.changeBack(node.disk(), node.config().dbFile());
      node.disk().delete(node.config().memberDir().resolve("db-checksums"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    node.powerBack(Survival.EVERYTHING);
  }

  /// Flips a bit in one of the member's files whose path ends with `suffix`. Most zeros are unused, and are left out.
  boolean changeByte(String suffix, SplittableRandom random) {
    try {
      List<Path> files =
          Databases.filesBelow(node.disk(), node.config().memberDir()).stream()
              .filter(file -> file.toString().endsWith(suffix))
              .toList();
      Path file = files.get(random.nextInt(files.size()));
      byte[] bytes = node.disk().contentsUpToLastWrite(file);
      int[] used = IntStream.range(1, bytes.length).filter(at -> bytes[at] != 0 || bytes[at - 1] != 0).toArray();
      if (used.length == 0) {
        return false;
      }
      int offset = used[random.nextInt(used.length)];
      int bit = random.nextInt(8);
      cluster.scheduler().trace().event(cluster.scheduler().now(), node.name(), file + " is changed", offset, bit);
      node.disk().rot(file, offset, 1 << bit);
      cluster.ledger().damaged(node.id());
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean holdsUnconfirmedCopy() {
    Path directory = node.config().memberDir().resolve("unconfirmed");
    try {
      return node.disk().isDirectory(directory) && !node.disk().list(directory).isEmpty();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  boolean holdsChangedCanary() {
    try {
      return cluster.ledger().hasChangedCanary(node.id())
          && node.disk().copy().exists(node.config().dbFile())
          && Canary.isChangedInDatabase(node.disk().contents(node.config().dbFile()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /// The next database that this machine receives as a learner arrives with a changed value.
  void changeNextReceivedDatabase(boolean hasDigest) {
    AtomicBoolean isPending = new AtomicBoolean(true);
    cluster.network().onDatabase(
        sent -> {
          boolean isNext = sent.message().to() == node.id() && isPending.getAndSet(false);
          boolean isLearner = cluster.configurations().newest().learners().contains(node.id());
          if (isNext && isLearner && Canary.change(sent.bytes())) {
            cluster.count("fault: value in a sent database " + (hasDigest ? "with" : "without") + " a digest");
            if (!hasDigest) {
              sent.dropDigest();
              cluster.ledger().changedCanary(node.id(), true);
            }
          }
        });
  }
}

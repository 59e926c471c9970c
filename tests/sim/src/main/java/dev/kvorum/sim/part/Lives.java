package dev.kvorum.sim.part;

import dev.kvorum.sim.Finding;
import dev.kvorum.sim.world.Trace;
import dev.kvorum.simdisk.Fault;
import dev.kvorum.simdisk.Faults;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.simdisk.Survival;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;

/// Processes on one disk, one after another. Each opens what the one before has left, judges it, and works until it comes
/// to its [End], at a drawn operation of the disk.
public abstract class Lives {
  private static final List<Survival> SURVIVALS =
      // sectors torn inside are not what etcd's log can stand
      List.of(Survival.values()).stream().filter(survival -> survival != Survival.RANDOM_TORN).toList();

  final SimDisk disk = new SimDisk();
  final SplittableRandom random;
  private final Trace trace;
  private final String what;
  private boolean hasCome;

  /// Of one life.
  enum End {
    KILLED,
    /// Nothing works any more; the next process finds a disk that does, and in the kernel's memory what was to be synced.
    DISK_FAILS,
    POWER_FAILS
  }

  /// How a process ends that is killed: nobody catches it.
  private static final class Killed extends Error {
    private static final long serialVersionUID = 1;

    Killed() {
      super("killed", null, false, false);
    }
  }

  Lives(String what, SplittableRandom random, Trace trace) {
    this.what = what;
    this.random = random;
    this.trace = trace;
  }

  /// @throws Finding.Found when what was acknowledged is gone, or what never was has come
  public final void play(int lives) {
    for (int life = 0; life < lives; life++) {
      End end = End.values()[random.nextInt(End.values().length)];
      comeAt(disk.operations() + random.nextInt(1 << random.nextInt(9)), end);
      try {
        open();
        while (true) {
          work();
        }
      } catch (Killed killed) {
        // as drawn
      } catch (IOException e) {
        if (!hasCome && !disk.isOff()) {
          throw found("starts", "fails on a disk that is well: " + e);
        }
      }
      disk.faults(Faults.NONE);
      disk.losePowerAt(Long.MAX_VALUE);
      letGo(end);
      trace.event(0, what, end.name(), disk.operations(), life);
      if (end == End.POWER_FAILS) {
        disk.restart(SURVIVALS.get(random.nextInt(SURVIVALS.size())), random);
      } else {
        disk.kill();
      }
    }
  }

  private void comeAt(long operation, End end) {
    hasCome = false;
    if (end == End.POWER_FAILS) {
      disk.losePowerAt(operation);
    }
    disk.faults(
        (number, kind, path, bytes) -> {
          hasCome = number >= operation;
          if (hasCome && end == End.KILLED) {
            throw new Killed();
          }
          return hasCome && end == End.DISK_FAILS ? Fault.IO_ERROR : Fault.NONE;
        });
  }

  final Finding.Found found(String judge, String message) {
    return new Finding.Found(judge, "the " + what + " " + message);
  }

  /// Opens what is there, or makes it, and judges it.
  abstract void open() throws IOException;

  /// Does the next thing.
  abstract void work() throws IOException;

  /// The process is gone. Behind a power failure, what is left is durable.
  abstract void letGo(End end);
}

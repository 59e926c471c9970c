package dev.kvorum.ctl;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.Pb;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Progress;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.Disks;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicLong;

/// `snapshot save`: writes a member's database aside, and puts it under its name once it is whole and synced.
final class SnapshotSaveCommand {
  private static final byte[] NO_FIELDS = {};

  private SnapshotSaveCommand() {}

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    if (call.words().size() != 1) {
      throw new ArgumentsException("snapshot save expects one argument <filename>");
    }
    String name = call.words().getFirst();
    String version;
    try (Session member = Session.open(call)) {
      if (member.endpoints().size() != 1) {
        throw failed(
            "snapshot must be requested to one selected node, not multiple ["
                + String.join(" ", member.endpoints()) + "]");
      }
      // a large snapshot takes long, so there is no timeout unless the user sets one
      CallOptions patience =
          call.flags().isGiven("command-timeout")
              ? CallOptions.within(call.flags().duration("command-timeout"))
              : CallOptions.NONE;
      version = save(call, member, patience, name);
    }
    call.out().line("Snapshot saved at " + name);
    if (!version.isEmpty()) {
      call.out().line("Server version " + version);
    }
  }

  private static ToolException failed(String message) {
    return new ToolException(ExitStatus.INTERRUPTED, message);
  }

  /// @return the version of the server
  private static String save(Invocation call, Session member, CallOptions patience, String name)
      throws ToolException, IOException, InterruptedException {
    Disk disk = Disks.preferLinux();
    String asideName = name + ".part";
    Path aside = NativeText.path(asideName);
    DiskFile file = create(disk, aside, asideName);
    boolean isSaved = false;
    try {
      String version;
      try (file) {
        version = receive(call, member, patience, file);
      }
      putInPlace(disk, aside, asideName, name);
      isSaved = true;
      return version;
    } finally {
      if (!isSaved) {
        disk.delete(aside);
      }
    }
  }

  private static DiskFile create(Disk disk, Path aside, String name) throws ToolException {
    try {
      disk.delete(aside); // left by a killed run
      return disk.open(aside, Disk.OpenMode.CREATE_NEW);
    } catch (IOException e) {
      throw failed("could not open " + name + " (open " + name + ": " + FailureReason.of(e) + ")");
    }
  }

  private static void putInPlace(Disk disk, Path aside, String asideName, String name) throws ToolException {
    Path file = NativeText.path(name);
    try {
      disk.rename(aside, file);
      disk.syncNames(file);
    } catch (IOException e) {
      String call = "rename " + asideName + " " + name;
      throw failed(
          "could not rename " + asideName + " to " + name + " (" + call + ": " + FailureReason.of(e) + ")");
    }
  }

  private static String receive(Invocation call, Session member, CallOptions patience, DiskFile to)
      throws ToolException, InterruptedException {
    long size = 0;
    AtomicLong saved = new AtomicLong();
    AtomicLong left = new AtomicLong();
    String version = "";
    SnapshotChecksum checksum = new SnapshotChecksum();
    try (CallStream stream = open(member, patience);
        Progress _ =
            Progress.show(
                call.terminal(),
                () -> "saved " + ByteSize.text(saved.get()) + ", " + ByteSize.text(left.get()) + " to go")) {
      stream.send(NO_FIELDS);
      stream.finish();
      for (byte[] next = stream.next(); next != null; next = stream.next()) {
        Message piece = new Message(next);
        if (size == 0) {
          version = piece.text(Pb.SnapshotResponse.VERSION);
        }
        byte[] blob = piece.bytes(Pb.SnapshotResponse.BLOB);
        to.write(ByteBuffer.wrap(blob), size);
        checksum.add(blob);
        size += blob.length;
        saved.set(size);
        left.set(piece.number(Pb.SnapshotResponse.REMAINING_BYTES));
      }
      checksum.require(size);
      to.sync();
      return version;
    } catch (CallException e) {
      throw failed((size == 0 ? "" : "could not write snapshot: ") + textOf(member, e));
    } catch (IOException e) {
      throw failed("could not write snapshot: " + FailureReason.of(e));
    }
  }

  private static CallStream open(Session member, CallOptions patience) throws ToolException, InterruptedException {
    try {
      return member.stream("Maintenance/Snapshot", patience);
    } catch (ToolException e) {
      throw failed(e.text());
    }
  }

  /// For a stream, Go's client prints only the status.
  private static String textOf(Session member, CallException failure) {
    return Session.isAtLogin(failure) || failure.code() == GrpcCode.DEADLINE_EXCEEDED
        ? member.logged(Session.refused(failure), ExitStatus.INTERRUPTED).text()
        : "rpc error: code = " + failure.code().label() + " desc = " + failure.text();
  }
}

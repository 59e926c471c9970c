package dev.kvorum.ctl;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;

/// `snapshot status`: verifies the checksum of a snapshot.
///
/// etcd's `etcdctl` lacks this command: it prints the help and exits with 0 for any file. Backup jobs check the exit
/// status, so here it depends on the file.
final class SnapshotStatusCommand {
  private static final int CHUNK_BYTES = 1 << 20;

  private SnapshotStatusCommand() {}

  static void run(Invocation call) throws ToolException {
    String name = call.words().getFirst();
    SnapshotChecksum checksum = new SnapshotChecksum();
    long size = 0;
    try (InputStream in = Files.newInputStream(NativeText.path(name))) {
      for (byte[] chunk = in.readNBytes(CHUNK_BYTES); chunk.length > 0; chunk = in.readNBytes(CHUNK_BYTES)) {
        checksum.add(chunk);
        size += chunk.length;
      }
    } catch (IOException e) {
      throw new ToolException(ExitStatus.ERROR, "read " + name + ": " + FailureReason.of(e));
    }
    if (!SnapshotChecksum.isPresent(size)) {
      throw new ToolException(
          ExitStatus.ERROR,
          name + " has no sha256 checksum: it is incomplete, or not a snapshot. Check a member's own db file with"
              + " `etcdutl snapshot status`");
    }
    if (!checksum.matches()) {
      throw new ToolException(ExitStatus.ERROR, name + " is damaged: its sha256 checksum does not match");
    }
    call.err().line("The checksum is correct. `etcdutl snapshot status` shows the hash, revision, keys and size.");
  }
}

package dev.kvorum.healing.succession;

import com.google.protobuf.ByteString;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.Digests;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.store.FileStreams;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/// The database that a plan would install: an uploaded snapshot, or a moment of the backup. Its file is named after its
/// content, so the same command resumes an upload, and `--yes` uses what was read for the plan. Blocks.
record StagedData(Disk disk, MemberConfig config, Plan plan) {
  private static final String PREFIX = "upload-";
  private static final int CHUNK_BYTES = 1 << 20;

  /// Whether the plan installs other data than the log of its founder.
  static boolean isNeeded(Plan plan) {
    return plan.getResult().getCommand().getSnapshotBytes() > 0 || !plan.getHistory().isEmpty();
  }

  private ClusterCommand command() {
    return plan.getResult().getCommand();
  }

  boolean isSnapshot() {
    return command().getSnapshotBytes() > 0;
  }

  Path file() {
    String moment =
        plan.getHistory() + " " + plan.getBackupIndex() + " " + command().getRevision() + " "
            + command().getTimeMillis();
    byte[] name =
        isSnapshot()
            ? command().getSnapshotSha256().toByteArray()
            : Digests.sha256().digest(moment.getBytes(StandardCharsets.UTF_8));
    return config.memberDir().resolve(PREFIX + HexFormat.of().formatHex(name));
  }

  /// Adds a part of the snapshot. Ignores a part that is not the next one.
  ///
  /// @return the number of bytes that have arrived
  long append(long offset, ByteString part) throws IOException {
    if (!disk.exists(file())) {
      discardAll(disk, config);
    }
    try (DiskFile upload = disk.open(file(), Disk.OpenMode.CREATE)) {
      if (offset == upload.size() && offset + part.size() <= command().getSnapshotBytes()) {
        upload.write(part.asReadOnlyByteBuffer(), offset);
      }
      return upload.size();
    }
  }

  /// @throws IOException if the snapshot does not match its checksum. It is then deleted
  void requireChecksum() throws IOException {
    MessageDigest digest = Digests.sha256();
    try (InputStream in = FileStreams.reading(disk.open(file(), Disk.OpenMode.READ))) {
      byte[] chunk = new byte[CHUNK_BYTES];
      for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
        digest.update(chunk, 0, count);
      }
    }
    if (!ByteString.copyFrom(digest.digest()).equals(command().getSnapshotSha256())) {
      disk.delete(file());
      throw new IOException("the snapshot has changed on its way: its sha256 checksum does not match");
    }
  }

  /// Writes the moment of the backup, unless the file has it already. Only a complete file gets its name.
  void replay(BackupAccess backup, long keyBytesMax, BackupAccess.Progress progress) throws IOException {
    if (disk.exists(file())) {
      return;
    }
    discardAll(disk, config);
    Path partial = config.memberDir().resolve(PREFIX + "partial-" + Long.toHexString(Lineages.idOf(plan)));
    try {
      backup.write(command(), plan.getHistory(), partial, keyBytesMax, progress);
      try (DiskFile written = disk.open(partial, Disk.OpenMode.WRITE)) {
        written.sync();
      }
      progress.report("reading the backup");
      disk.rename(partial, file());
    } finally {
      disk.delete(partial);
    }
  }

  void moveTo(Path target) throws IOException {
    disk.rename(file(), target);
    disk.syncDirectory(config.memberDir());
  }

  static void discardAll(Disk disk, MemberConfig config) throws IOException {
    for (Path file : all(disk, config)) {
      disk.delete(file);
    }
  }

  static long bytesOfAll(Disk disk, MemberConfig config) throws IOException {
    long bytes = 0;
    for (Path file : all(disk, config)) {
      try {
        bytes += disk.size(file);
      } catch (NoSuchFileException e) {
        // another thread has moved or deleted it
      }
    }
    return bytes;
  }

  private static List<Path> all(Disk disk, MemberConfig config) throws IOException {
    List<String> names = disk.isDirectory(config.memberDir()) ? disk.list(config.memberDir()) : List.of();
    return names.stream().filter(name -> name.startsWith(PREFIX)).map(config.memberDir()::resolve).toList();
  }
}

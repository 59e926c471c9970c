package dev.kvorum.healing.succession;

import com.google.protobuf.ByteString;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.env.Digests;
import dev.kvorum.env.Disk;
import dev.kvorum.env.DiskFile;
import dev.kvorum.env.store.FileStreams;
import dev.kvorum.member.config.MemberConfig;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;

/// The snapshot of a restore, which arrives in parts. Its file is named after its content, so the same command resumes
/// an upload. Blocks.
record Upload(Disk disk, MemberConfig config, ClusterCommand command) {
  private static final String PREFIX = "upload-";
  private static final int CHUNK_BYTES = 1 << 20;

  private Path file() {
    return config.memberDir().resolve(PREFIX + HexFormat.of().formatHex(command.getSnapshotSha256().toByteArray()));
  }

  /// Ignores a part that is not the next one.
  ///
  /// @return the number of bytes that have arrived
  long append(long offset, ByteString part) throws IOException {
    if (!disk.exists(file())) {
      discardAll(disk, config);
    }
    try (DiskFile upload = disk.open(file(), Disk.OpenMode.CREATE)) {
      if (offset == upload.size() && offset + part.size() <= command.getSnapshotBytes()) {
        upload.write(part.asReadOnlyByteBuffer(), offset);
      }
      return upload.size();
    }
  }

  /// @throws IOException if the content does not match its checksum
  void moveTo(Path target) throws IOException {
    disk.rename(file(), target);
    MessageDigest digest = Digests.sha256();
    try (InputStream in = FileStreams.reading(disk.open(target, Disk.OpenMode.READ))) {
      byte[] chunk = new byte[CHUNK_BYTES];
      for (int count = in.read(chunk); count >= 0; count = in.read(chunk)) {
        digest.update(chunk, 0, count);
      }
    }
    if (!ByteString.copyFrom(digest.digest()).equals(command.getSnapshotSha256())) {
      throw new IOException("the snapshot has changed on its way: its sha256 checksum does not match");
    }
    disk.syncDirectory(config.memberDir());
  }

  static void discardAll(Disk disk, MemberConfig config) throws IOException {
    for (String name : disk.isDirectory(config.memberDir()) ? disk.list(config.memberDir()) : List.<String>of()) {
      if (name.startsWith(PREFIX)) {
        disk.delete(config.memberDir().resolve(name));
      }
    }
  }
}

package dev.kvorum.utl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.bolt.Bolt;
import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.bolt.Bucket;
import dev.kvorum.bolt.Checker;
import dev.kvorum.bolt.ReadTx;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Disk;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.backend.MetaKey;
import dev.kvorum.state.backend.RevisionKey;
import dev.kvorum.state.backend.WholeHash;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// `snapshot status`: what a saved database holds, having checked its checksum and each of its pages.
///
/// @param hash CRC-32C over all of it
/// @param keys there are now
/// @param bytes without the checksum behind them
/// @param version of the schema; empty before 3.6
record SnapshotStatus(int hash, long revision, int keys, long bytes, String version) {

  static void run(Disk disk, Invocation call) throws IOException, ToolException, InterruptedException {
    Database database = Database.ofFile(Etcdutl.onlyWord(call), call);
    Format format = Format.of(call);
    SnapshotFile snapshot = new SnapshotFile(database.file(), call.truth("skip-hash-check"));
    snapshot.verifyChecksum(disk, call.terminal());
    SnapshotStatus status = database.whenFree(() -> of(disk, snapshot));
    format.write(
        List.of(
            new Format.Item(
                "hash", "Hash", "hash", Integer.toHexString(status.hash), Integer.toUnsignedLong(status.hash)),
            new Format.Item("revision", "Revision", "revision", status.revision),
            new Format.Item("total keys", "Keys", "totalKey", status.keys),
            new Format.Item("total size", "Size", "totalSize", ByteSize.text(status.bytes), status.bytes),
            new Format.Item("version", "Version", "version", status.version, status.version)),
        call);
  }

  private static SnapshotStatus of(Disk disk, SnapshotFile snapshot) throws IOException {
    Path file = snapshot.path();
    try (Bolt bolt = Bolt.open(disk, file, BoltOptions.reading());
        ReadTx tx = bolt.beginRead()) {
      snapshot.requireComplete(disk, tx);
      List<String> findings = Checker.findings(tx);
      if (!findings.isEmpty()) {
        throw new IOException(
            "snapshot file integrity check failed. " + findings.size() + " errors found.\n"
                + String.join("\n", findings));
      }
      Keys keys = new Keys(file);
      int hash = WholeHash.all(tx, keys);
      return new SnapshotStatus(hash, keys.revision, keys.present.size(), tx.sizeBytes(), version(tx));
    }
  }

  private static String version(ReadTx tx) throws CorruptionException {
    Bucket meta = tx.bucket(Bytes.utf8(BucketName.META.text()).array());
    byte[] version = meta == null ? null : meta.get(MetaKey.STORAGE_VERSION.array());
    return version == null ? "" : Bytes.wrap(version).toUtf8();
  }

  /// Counts along.
  private static final class Keys implements WholeHash.RowVisitor {
    private final Path file;
    private final Set<Bytes> present = new HashSet<>();
    private long revision;

    Keys(Path file) {
      this.file = file;
    }

    @Override
    public void see(byte[] revisionKey, byte[] record) throws CorruptionException {
      if (!RevisionKey.isValid(revisionKey, revisionKey.length)) {
        throw new CorruptionException(file, 0, "the key bucket has a key that is no revision");
      }
      revision = RevisionKey.main(revisionKey);
      Bytes key = keyOf(record);
      if (revisionKey.length == RevisionKey.TOMBSTONE_SIZE) {
        present.remove(key);
      } else {
        present.add(key);
      }
    }

    private Bytes keyOf(byte[] record) throws CorruptionException {
      try {
        ProtoReader in = new ProtoReader(record);
        return in.find(Pb.KeyValue.KEY) ? Bytes.wrap(in.bytes()) : Bytes.EMPTY;
      } catch (WireFormatException e) {
        throw new CorruptionException(file, 0, "the record of revision " + revision + " is none: " + e.getMessage());
      }
    }
  }
}

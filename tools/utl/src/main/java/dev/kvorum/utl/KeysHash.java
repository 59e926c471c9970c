package dev.kvorum.utl;

import dev.kvorum.bolt.BoltOptions;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Disk;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.keys.KvHash;
import dev.kvorum.state.keys.KvStore;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.LeaseBinding;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.ForkJoinPool;

/// `hashkv`: computes what the HashKV RPC would return for this database.
///
/// It only reads. etcd's tool writes to the file, which invalidates a snapshot's checksum and makes the next restore
/// fail.
final class KeysHash {
  private KeysHash() {}

  static void run(Disk disk, Invocation call) throws IOException, ToolException, InterruptedException {
    Format format = Format.of(call);
    Database database = Database.ofFile(call.words().getFirst(), call);
    KvHash hash;
    try (Backend backend =
            database.whenFree(() -> Backend.open(disk, database.file(), BoltOptions.reading()));
        KvStore keys =
            KvStore.open(backend, LeaseBinding.NONE, StateOptions.CHANGES_HELD_MAX, ForkJoinPool.commonPool());
        KvView view = keys.view()) {
      hash = view.hashByRevision(call.number("rev"));
    }
    format.write(
        List.of(
            new Format.Item("hash", "Hash", "hash", Integer.toUnsignedLong(hash.hash())),
            new Format.Item("hash revision", "Hash revision", "hashRevision", hash.revision()),
            new Format.Item("compact revision", "Compact revision", "compactRevision", hash.compactRevision())),
        call);
  }
}

package dev.kvorum.node;

import dev.kvorum.api.tls.SecretFiles;
import dev.kvorum.backup.format.BackupKeys;
import dev.kvorum.backup.ship.BackupOptions;
import dev.kvorum.backup.ship.BackupTarget;
import dev.kvorum.env.Disks;
import dev.kvorum.env.store.StoreUrl;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.node.call.RpcDispatcher;
import dev.kvorum.node.call.SendAway;
import dev.kvorum.node.log.Rotation;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The settings of a [Node].
///
/// @param audit null for no audit log
/// @param backup null for no continuous backup
/// @param quotas null for no quotas by prefix
/// @param extensiveMetrics whether each RPC has a latency histogram
/// @param waitsForLock whether the start waits for a data directory that is in use, as etcd does, or fails at once
public record NodeSettings(
    MemberConfig member,
    Auth auth,
    @Nullable Audit audit,
    @Nullable Backup backup,
    @Nullable QuotaSource quotas,
    RpcDispatcher.Limits calls,
    boolean extensiveMetrics,
    boolean waitsForLock) {
  /// How long a large response waits for a client that does not read.
  public static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(30);

  private static final long SLOW_CALL_NANOS = TimeUnit.MILLISECONDS.toNanos(300);

  /// @param token the kind of tokens and its options, in the syntax of `--auth-token`
  /// @param tokenNanos how long an unused simple token is valid
  public record Auth(String token, long tokenNanos, long bcryptCost) {
    public static final Auth DEFAULT = new Auth("simple", TimeUnit.MINUTES.toNanos(5), 10);
  }

  /// @param file a path in the machine's file system, whichever disk the member has
  public record Audit(Path file, Rotation rotation) {}

  /// Paths are in the machine's file system, whichever disk the member has.
  ///
  /// @param keyFile null for no encryption
  /// @param autoRestore whether the members restore the backup when all of them are empty
  public record Backup(StoreUrl url, @Nullable Path keyFile, BackupOptions options, boolean autoRestore) {
    BackupTarget open() throws IOException {
      BackupKeys keys = keyFile == null ? BackupKeys.NONE : BackupKeys.read(keyFile, SecretFiles::open);
      return new BackupTarget(url.toString(), url.open(Disks.ofThisMachine()), keys, options, new SecureRandom());
    }
  }

  /// `member`, and etcd's defaults for the rest.
  public static NodeSettings of(MemberConfig member) {
    RpcDispatcher.Limits calls =
        new RpcDispatcher.Limits(member.requests().bytesMax(), SLOW_CALL_NANOS, STALL_NANOS, SendAway.KNOWN);
    return new NodeSettings(member, Auth.DEFAULT, null, null, null, calls, false, true);
  }

  public NodeSettings withMember(MemberConfig changed) {
    return new NodeSettings(changed, auth, audit, backup, quotas, calls, extensiveMetrics, waitsForLock);
  }

  /// A data directory that is in use makes the start fail with an `IOException` that names the directory.
  public NodeSettings withoutLockWait() {
    return new NodeSettings(member, auth, audit, backup, quotas, calls, extensiveMetrics, false);
  }
}

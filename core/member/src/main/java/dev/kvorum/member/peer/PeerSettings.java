package dev.kvorum.member.peer;

import dev.kvorum.api.doctor.RecoverySettings;
import dev.kvorum.api.healingpb.MemberSettings;
import dev.kvorum.member.config.MemberConfig;

/// Conversions to and from [MemberSettings], which members compare for `doctor` and for `etcdctl cluster`.
public final class PeerSettings {
  private PeerSettings() {}

  /// Without the backup.
  public static MemberSettings.Builder of(MemberConfig config) {
    return MemberSettings.newBuilder()
        .setTokenHash(config.cluster().tokenHash())
        .setAllowsCommands(config.healing().allowsCommands())
        .setForcesNewCluster(config.cluster().forceNew())
        .setLearnersMax(config.cluster().learnersMax());
  }

  public static RecoverySettings decode(String name, boolean isReadReplica, MemberSettings settings) {
    return new RecoverySettings(
        name, isReadReplica, settings.getAllowsCommands(), settings.getTokenHash(), settings.getLearnersMax(),
        settings.getForcesNewCluster(), settings.getBackupUrlHash(), settings.getBackupKeyIdsList());
  }
}

package dev.kvorum.server.config;

import dev.kvorum.server.config.ConfigValues.Given;
import dev.kvorum.server.config.ConfigValues.Source;
import dev.kvorum.server.config.FeatureGates.Gate;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The `--experimental-…` flags of etcd 3.5 and 3.6 that have another name in 3.7, or have become a feature gate.
/// etcd 3.7 refuses them, but kubeadm writes two of them for etcd 3.5.
///
/// Each is a hidden flag of [FlagTable], so the command line, the variables and the configuration file read it like any
/// other flag. [#replace] then moves its value to the replacement.
final class RenamedFlags {
  private static final String EXPERIMENTAL = "experimental-";
  private static final String GATES = "feature-gates";

  /// @param yamlKey the old key in the configuration file
  /// @param replacement the name of today's flag
  /// @param gate the gate that the old flag sets, or null if the flag was only renamed
  record Renamed(String name, String yamlKey, String replacement, @Nullable Gate gate) {}

  /// From `embed/config.go` and `etcdmain/config.go` of etcd 3.5 and 3.6, and `ExperimentalFlagToFeatureMap` of 3.6.
  static final List<Renamed> ALL =
      List.of(
          renamed("bootstrap-defrag-threshold-megabytes"),
          renamed("compact-hash-check-time"),
          renamed("compaction-batch-limit"),
          renamed("compaction-sleep-interval"),
          renamed("corrupt-check-time"),
          renamed("distributed-tracing-address"),
          renamed("distributed-tracing-instance-id"),
          renamed("distributed-tracing-sampling-rate"),
          renamed("distributed-tracing-service-name"),
          renamed("downgrade-check-time"),
          renamed("enable-distributed-tracing"),
          renamed("max-learners"), // from the guide for the upgrade to 3.6
          renamed("memory-mlock"),
          renamed("peer-skip-client-san-verification"),
          new Renamed(
              EXPERIMENTAL + "snapshot-catchup-entries", EXPERIMENTAL + "snapshot-catch-up-entries",
              "snapshot-catchup-entries", null),
          renamed("warning-apply-duration"),
          renamed("warning-unary-request-duration"),
          renamed("watch-progress-notify-interval"),
          gate("compact-hash-check-enabled", Gate.CompactHashCheck),
          gate("enable-lease-checkpoint", Gate.LeaseCheckpoint),
          gate("enable-lease-checkpoint-persist", Gate.LeaseCheckpointPersist),
          gate("initial-corrupt-check", Gate.InitialCorruptCheck),
          gate("stop-grpc-service-on-defrag", Gate.StopGRPCServiceOnDefrag),
          gate("txn-mode-write-with-shared-buffer", Gate.TxnModeWriteWithSharedBuffer));

  private RenamedFlags() {}

  private static Renamed renamed(String name) {
    return new Renamed(EXPERIMENTAL + name, EXPERIMENTAL + name, name, null);
  }

  private static Renamed gate(String name, Gate gate) {
    return new Renamed(EXPERIMENTAL + name, EXPERIMENTAL + name, GATES, gate);
  }

  /// Gives the value of each old flag that was set to its replacement, and warns.
  ///
  /// @throws ValueException if the replacement was set to another value
  static void replace(ConfigValues values, List<Note> notes) throws ValueException {
    for (Renamed old : ALL) {
      Given said = values.given(old.name());
      if (said == null) {
        continue;
      }
      Flag flag = Objects.requireNonNull(values.table().find(old.replacement()));
      String replacement = flag.spelling(said.source());
      Gate gate = old.gate();
      if (gate == null) {
        setFlag(old, flag, said, values);
      } else {
        replacement += (said.source() == Source.FILE ? ": " : "=") + setGate(old, gate, flag, said, values);
      }
      notes.add(
          Note.warn(
              "a setting has a deprecated name, which etcd 3.7 does not accept",
              "setting", values.called(old.name()), "hint", "now " + replacement));
    }
  }

  private static void setFlag(Renamed old, Flag flag, Given said, ConfigValues values) throws ValueException {
    Object value = values.value(old.name());
    if (!values.isGiven(flag.name())) {
      values.put(flag, value, said);
    } else if (!values.value(flag.name()).equals(value)) {
      throw conflict(old, values.called(flag.name()), values);
    }
  }

  /// @return the gate with its state, as `--feature-gates` takes them
  private static String setGate(Renamed old, Gate gate, Flag gates, Given said, ConfigValues values)
      throws ValueException {
    boolean on = values.bool(old.name());
    String pair = gate + "=" + on;
    String others = values.text(GATES);
    Boolean asked = FeatureGates.parse(others).asked().get(gate.name());
    if (asked == null) {
      values.put(
          gates, others.isBlank() ? pair : others + "," + pair, Objects.requireNonNullElse(values.given(GATES), said));
    } else if (asked != on) {
      throw conflict(old, gate + " of " + values.called(GATES), values);
    }
    return pair;
  }

  private static ValueException conflict(Renamed old, String replacement, ConfigValues values) {
    String called = values.called(old.name());
    return new ValueException(
        called + " is the old name of " + replacement + ", and the two have different values", "remove " + called);
  }
}

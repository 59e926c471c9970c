package dev.kvorum.server.config;

import dev.kvorum.env.GoQuote;
import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Which features are on.
///
/// @param asked what `--feature-gates` said, by name
/// @param on the state of every gate, by name
public record FeatureGates(Map<String, Boolean> asked, Map<String, Boolean> on) {
  /// A gate and its stage: `ALPHA` or `BETA`.
  public enum Gate {
    StopGRPCServiceOnDefrag("ALPHA", false, "Without effect: a member serves during defragmentation."),
    InitialCorruptCheck("ALPHA", false, "A starting member exits if its keys differ from those of the others."),
    CompactHashCheck("ALPHA", false, "The leader compares the hashes of the members' compactions."),
    TxnModeWriteWithSharedBuffer("BETA", true, "Without effect: Kvorum has one implementation of transactions."),
    LeaseCheckpoint("ALPHA", false, "The leader replicates remaining TTLs, so that a new leader does not reset them."),
    LeaseCheckpointPersist("ALPHA", false, "Always store the remaining TTLs in the database. Needs LeaseCheckpoint."),
    SetMemberLocalAddr("ALPHA", false, "Connect to peers from an IP address of --initial-advertise-peer-urls."),
    FastLeaseKeepAlive("BETA", true, "Without effect: Kvorum has one implementation of lease renewals."),
    PriorityRequest("ALPHA", false, "Without fair admission, refuse lease revocations later than other writes."),
    AllAlpha("ALPHA", false, "Sets all ALPHA gates that are not named."),
    AllBeta("BETA", false, "Sets all BETA gates that are not named.");

    private final String stage;
    private final boolean byDefault;
    private final String help;

    Gate(String stage, boolean byDefault, String help) {
      this.stage = stage;
      this.byDefault = byDefault;
      this.help = help;
    }

    public String stage() {
      return stage;
    }

    public boolean byDefault() {
      return byDefault;
    }

    String help() {
      return help;
    }
  }

  /// Reads `Name=true,Other=false`; of a name given twice the last counts.
  ///
  /// @throws ValueException with etcd's text, such as `unrecognized feature gate: Foo`
  public static FeatureGates parse(String text) throws ValueException {
    Map<String, Boolean> asked = new TreeMap<>();
    for (String pair : text.split(",", -1)) {
      if (pair.isBlank()) {
        continue;
      }
      int equals = pair.indexOf('=');
      String name = (equals < 0 ? pair : pair.substring(0, equals)).strip();
      if (equals < 0) {
        throw new ValueException("missing bool value for " + name);
      }
      asked.put(name, parseState(name, pair.substring(equals + 1).strip()));
    }
    Map<String, Boolean> on = new TreeMap<>();
    for (Gate gate : Gate.values()) {
      on.put(gate.name(), gate.byDefault());
    }
    for (String name : asked.keySet()) {
      if (!on.containsKey(name)) {
        throw new ValueException("unrecognized feature gate: " + name);
      }
    }
    setStage(Gate.AllAlpha, asked, on);
    setStage(Gate.AllBeta, asked, on);
    on.putAll(asked);
    return new FeatureGates(Collections.unmodifiableMap(asked), Collections.unmodifiableMap(on));
  }

  public boolean isOn(Gate gate) {
    return on.getOrDefault(gate.name(), false);
  }

  /// What was asked for, as it is echoed in the log.
  @Override
  public String toString() {
    return asked.entrySet().stream().map(e -> e.getKey() + "=" + e.getValue()).collect(Collectors.joining(","));
  }

  private static boolean parseState(String name, String state) throws ValueException {
    try {
      return GoText.parseBool(state);
    } catch (ValueException e) {
      throw new ValueException(
          "invalid value of " + name + "=" + state + ", err: strconv.ParseBool: parsing " + GoQuote.of(state)
              + ": invalid syntax");
    }
  }

  private static void setStage(Gate all, Map<String, Boolean> asked, Map<String, Boolean> on) {
    Boolean state = asked.get(all.name());
    if (state == null) {
      return;
    }
    for (Gate gate : Gate.values()) {
      if (gate.stage().equals(all.stage()) && gate != Gate.AllAlpha && gate != Gate.AllBeta) {
        on.put(gate.name(), state);
      }
    }
  }
}

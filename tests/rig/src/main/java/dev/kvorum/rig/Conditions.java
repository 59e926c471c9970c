package dev.kvorum.rig;

import dev.kvorum.testing.Arguments;
import java.util.Map;

/// The distances and the memory limit of a cluster. 0 means no delay, or no limit.
///
/// @param rttMillis the round trip between two members
/// @param clientRttMillis the round trip between a client and a member
/// @param memoryMebibytes for each member. The servers are told the limit, and the kernel does not enforce it
public record Conditions(int rttMillis, int clientRttMillis, int memoryMebibytes) {
  public static final Conditions NONE = new Conditions(0, 0, 0);

  /// Reads `--rtt`, `--client-rtt` and `--memory`.
  public static Conditions parse(Arguments arguments) {
    return new Conditions(
        arguments.number("--rtt", 0, 0, 1_000),
        arguments.number("--client-rtt", 0, 0, 1_000),
        arguments.number("--memory", 0, 128, 1 << 20));
  }

  /// The limit for Kvorum and for etcd.
  public static Map<String, String> memoryVariables(long bytes) {
    return Map.of("KVORUM_MEMORY", Long.toString(bytes), "GOMEMLIMIT", Long.toString(bytes));
  }

  public Conditions withRtt(int millis) {
    return new Conditions(millis, clientRttMillis, memoryMebibytes);
  }

  public Conditions withMemory(int mebibytes) {
    return new Conditions(rttMillis, clientRttMillis, mebibytes);
  }

  public long memoryBytes() {
    return (long) memoryMebibytes << 20;
  }
}

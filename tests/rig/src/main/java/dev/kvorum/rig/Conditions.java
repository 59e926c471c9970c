package dev.kvorum.rig;

import java.util.Map;

/// The distances and the memory limit of a cluster. 0 means no delay, or no limit.
///
/// @param rttMillis the round trip between two members
/// @param clientRttMillis the round trip between a client and a member
/// @param memoryMebibytes for each member. The servers are told the limit, and the kernel does not enforce it
public record Conditions(int rttMillis, int clientRttMillis, int memoryMebibytes) {
  public static final Conditions NONE = new Conditions(0, 0, 0);

  /// Reads one option of a command line.
  public interface Option {
    /// @return 0 if the option is not given
    int number(String name, int min, int max);
  }

  /// Reads `--rtt`, `--client-rtt` and `--memory`.
  public static Conditions parse(Option option) {
    return new Conditions(
        option.number("--rtt", 0, 1_000),
        option.number("--client-rtt", 0, 1_000),
        option.number("--memory", 128, 1 << 20));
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

package dev.kvorum.bench.kubernetes;

import com.google.protobuf.ByteString;
import java.util.stream.IntStream;

/// The Kubernetes resources that the benchmark writes. The sizes are those that `interop/go/traffic` has recorded.
enum KubeResource {
  NODES("minions", 1, 7_741),
  NODE_LEASES("leases", 1, 466),
  REPLICA_SETS("replicasets", 1, 4_900, 8_250, 14_180),
  /// With one, two and four containers, and with a status.
  PODS("pods", 30, 6_020, 9_390, 16_050),
  /// A new cluster has none.
  EVENTS("events", 0, 611);

  private static final int OBJECTS_PER_NAMESPACE = 3_000;
  private static final int SLOT_DIGITS = 9;

  private final String prefix;
  private final int perNode;
  private final int[] sizes;

  KubeResource(String name, int perNode, int... sizes) {
    this.prefix = prefixOf(name);
    this.perNode = perNode;
    this.sizes = sizes;
  }

  static String prefixOf(String name) {
    return "/registry/" + name + "/";
  }

  String prefix() {
    return prefix;
  }

  /// How many objects are stored for each node.
  int perNode() {
    return perNode;
  }

  int bytes(int slot) {
    return sizes[slot % sizes.length];
  }

  int meanBytes() {
    return IntStream.of(sizes).sum() / sizes.length;
  }

  /// Keys are in the order of their slots. An object that replaces another in a slot has the next generation.
  ByteString key(int slot, int generation) {
    String namespace = "team-" + digits(slot / OBJECTS_PER_NAMESPACE, 5);
    return ByteString.copyFromUtf8(prefix + namespace + "/app-" + digits(slot, SLOT_DIGITS) + "-" + generation);
  }

  /// The reverse of [#key].
  static int slotOf(ByteString key) {
    String text = key.toStringUtf8();
    int end = text.lastIndexOf('-');
    return Integer.parseInt(text, end - SLOT_DIGITS, end, 10);
  }

  private static String digits(int number, int count) {
    String text = Integer.toString(number);
    return "0".repeat(count - text.length()) + text;
  }
}

package dev.kvorum.server.debug;

import dev.kvorum.api.GoJson;
import dev.kvorum.api.JsonWriter;
import dev.kvorum.env.NativeText;
import dev.kvorum.member.Member;
import dev.kvorum.server.config.Secrets;
import dev.kvorum.server.metrics.ProcessMetrics;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.ArrayList;
import java.util.List;

/// `/debug/vars`, under the keys that Go's `expvar` and etcd have there.
final class Variables {
  private Variables() {}

  static String json(Member member) {
    return "{\n\"cmdline\": " + commandLine() + ",\n\"file_descriptor_limit\": " + ProcessMetrics.maxFiles()
        + ",\n\"memstats\": " + memory() + ",\n\"raft.status\": " + raft(member) + "\n}\n";
  }

  /// As it was typed, without the JVM's part and without passwords.
  static String commandLine() {
    List<String> words = NativeText.commandLine().stream().map(NativeText::printable).toList();
    String main = System.getProperty(DebugPages.MAIN_CLASS_PROPERTY);
    List<String> shown = new ArrayList<>();
    if (main != null && words.contains(main)) {
      shown.add("etcd");
      shown.addAll(Secrets.hideInWords(words.subList(words.indexOf(main) + 1, words.size())));
    }
    return GoJson.quoteAll(shown);
  }

  /// Of Go's names those that mean something in a JVM.
  private static String memory() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    long heap = memory.getHeapMemoryUsage().getUsed();
    long heapReserved = memory.getHeapMemoryUsage().getCommitted();
    return new JsonWriter()
        .signed("Alloc", heap)
        .signed("Sys", heapReserved + memory.getNonHeapMemoryUsage().getCommitted())
        .signed("HeapAlloc", heap)
        .signed("HeapSys", heapReserved)
        .signed("HeapIdle", heapReserved - heap)
        .signed("HeapInuse", heap)
        .finish();
  }

  private static String raft(Member member) {
    return new JsonWriter()
        .text("id", Long.toHexString(member.memberId()))
        .signed("term", member.raftTerm())
        .signed("commit", member.committedIndex())
        .signed("applied", member.appliedIndex())
        .text("raftState", member.isLeader() ? "StateLeader" : "StateFollower")
        .finish();
  }
}

package dev.kvorum.server.debug;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import dev.kvorum.env.NativeText;
import dev.kvorum.member.Member;
import dev.kvorum.server.config.Secrets;
import dev.kvorum.server.metrics.ProcessMetrics;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;
import java.util.List;

/// `/debug/vars`, under the keys that Go's `expvar` and etcd have there.
final class Variables {
  private Variables() {}

  static String json(Member member) {
    return "{\n\"cmdline\": " + commandLine() + ",\n\"file_descriptor_limit\": " + ProcessMetrics.maxFiles()
        + ",\n\"memstats\": " + memory() + ",\n\"raft.status\": " + raft(member) + "\n}\n";
  }

  /// As it was typed, without the JVM's part and without passwords.
  static JsonArray commandLine() {
    List<String> words = NativeText.commandLine().stream().map(NativeText::printable).toList();
    String main = System.getProperty(DebugPages.MAIN_CLASS_PROPERTY);
    JsonArray shown = new JsonArray();
    if (main != null && words.contains(main)) {
      shown.add("etcd");
      Secrets.hideInWords(words.subList(words.indexOf(main) + 1, words.size())).forEach(shown::add);
    }
    return shown;
  }

  /// Of Go's names those that mean something in a JVM.
  private static JsonObject memory() {
    MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
    long heap = memory.getHeapMemoryUsage().getUsed();
    long heapReserved = memory.getHeapMemoryUsage().getCommitted();
    JsonObject stats = new JsonObject();
    stats.addProperty("Alloc", heap);
    stats.addProperty("Sys", heapReserved + memory.getNonHeapMemoryUsage().getCommitted());
    stats.addProperty("HeapAlloc", heap);
    stats.addProperty("HeapSys", heapReserved);
    stats.addProperty("HeapIdle", heapReserved - heap);
    stats.addProperty("HeapInuse", heap);
    return stats;
  }

  private static JsonObject raft(Member member) {
    JsonObject status = new JsonObject();
    status.addProperty("id", Long.toHexString(member.memberId()));
    status.addProperty("term", member.raftTerm());
    status.addProperty("commit", member.committedIndex());
    status.addProperty("applied", member.appliedIndex());
    status.addProperty("raftState", member.isLeader() ? "StateLeader" : "StateFollower");
    return status;
  }
}

package dev.kvorum.server;

import dev.kvorum.env.ByteSize;
import dev.kvorum.member.request.MemoryPlan;
import dev.kvorum.member.request.MemoryPlan.Part;
import io.netty.util.internal.PlatformDependent;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The memory of this process. `bin/etcd` sizes the heap and the direct memory by the memory limit.
public final class ProcessMemory {
  private static final Logger LOG = LoggerFactory.getLogger(ProcessMemory.class);

  /// What the launcher found that the process may use.
  private static final String LIMIT_PROPERTY = "kvorum.memory.limit";

  private ProcessMemory() {}

  public static MemoryPlan plan() {
    return MemoryPlan.ofProcess(Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory());
  }

  static void log(MemoryPlan plan) {
    long limit = Long.getLong(LIMIT_PROPERTY, 0);
    LOG.atInfo()
        .addKeyValue("memory-limit-bytes", limit)
        .addKeyValue("max-heap-bytes", plan.heapBytes())
        .addKeyValue("max-direct-bytes", plan.directBytes())
        .addKeyValue("max-key-bytes", plan.keyBytesMax())
        .addKeyValue("request-budget-bytes", plan.bytes(Part.REQUESTS))
        .addKeyValue("request-budget", ByteSize.text(plan.bytes(Part.REQUESTS)))
        .log("divided the memory of this process");
    // Go's limit is soft. As a hard limit, the same number could make a member refuse keys that it takes now.
    String goLimit = System.getenv().getOrDefault("GOMEMLIMIT", "");
    if (!goLimit.isEmpty() && !goLimit.equals("off") && System.getenv().getOrDefault("KVORUM_MEMORY", "").isEmpty()) {
      LOG.atWarn()
          .addKeyValue("GOMEMLIMIT", goLimit)
          .addKeyValue("memory-limit-bytes", limit)
          .log("GOMEMLIMIT has no effect; the memory limit is that of the cgroup or machine, or KVORUM_MEMORY");
    }
  }
}

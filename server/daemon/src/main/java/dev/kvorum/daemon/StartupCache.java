package dev.kvorum.daemon;

import java.io.File;
import org.slf4j.LoggerFactory;

/// Reports that the JVM did not use the AOT cache that the launcher named. The JVM itself stays silent about that.
final class StartupCache {
  private static final String FILE_PROPERTY = "kvorum.aot.cache";

  private StartupCache() {}

  static void warnIfUnused() {
    String file = System.getProperty(FILE_PROPERTY);
    // A JVM that rejects its AOT cache does not fall back to the CDS archive, so it shares no classes at all.
    if (file == null || System.getProperty("java.vm.info", "").contains("sharing")) {
      return;
    }
    LoggerFactory.getLogger(StartupCache.class)
        .atWarn()
        .addKeyValue("path", file)
        .addKeyValue("reason", reason(new File(file)))
        .addKeyValue("hint", "KVORUM_JAVA_OPTS=-Xlog:aot shows the JVM's reason")
        .log("start-up cache is not used; the start and the first requests are slower");
  }

  private static String reason(File cache) {
    if (!cache.canRead()) {
      return "the file is unreadable";
    }
    if (!System.getenv().getOrDefault("KVORUM_JAVA_HOME", "").isEmpty()) {
      return "KVORUM_JAVA_HOME selects another Java runtime";
    }
    if (cache.lastModified() != new File(System.getProperty("java.class.path")).lastModified()) {
      return "the modification time of the jar has changed, and the launcher cannot reset it";
    }
    return "the JVM's options disable the cache or do not match it, or the file is damaged";
  }
}

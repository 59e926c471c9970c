package dev.kvorum.fuzz;

import dev.kvorum.ctl.ImportTarget;
import dev.kvorum.server.config.QuotaFileTarget;
import dev.kvorum.server.tls.CertificateTarget;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/// All there are, in the order a campaign runs them.
final class Targets {
  private static final Map<String, Callable<Target>> ALL = new LinkedHashMap<>();

  static {
    ALL.put("bolt-edits", () -> new BoltTargets.Edited(BoltFiles.all(), BoltExercise::of));
    ALL.put("bolt-file", () -> new BoltTargets.Raw(BoltFiles.all(), BoltExercise::of, 1 << 16));
    ALL.put("bolt-mend", () -> new BoltTargets.Edited(BoltFiles.all(), BoltExercise::mend));
    ALL.put("wal-damage", WalTargets.Damaged::new);
    ALL.put("wal-records", WalTargets.Made::new);
    ALL.put("codecs", CodecTarget::new);
    ALL.put("state-records", StateTargets.Records::new);
    ALL.put("state-pages", StateTargets::pages);
    ALL.put("state-file", StateTargets::file);
    ALL.put("state-log", StateTargets.Log::new);
    ALL.put("front", FrontTarget::new);
    ALL.put("json", JsonTarget::create);
    ALL.put("certificates", CertificateTarget::create);
    ALL.put("import", ImportTarget::new);
    ALL.put("quota-file", QuotaFileTarget::new);
    ALL.put("backup", BackupTargets::create);
  }

  private static final Map<String, List<String>> GROUPS = new LinkedHashMap<>();

  static {
    GROUPS.put("state", List.of("state-records", "state-pages", "state-file", "state-log"));
    GROUPS.put("bolt", List.of("bolt-edits", "bolt-file", "bolt-mend"));
    GROUPS.put("wal", List.of("wal-damage", "wal-records"));
    GROUPS.put("wire", List.of("codecs", "front", "json"));
    GROUPS.put("files", List.of("certificates", "import", "quota-file", "backup"));
  }

  private Targets() {}

  /// Each target is in one of these, which are targets, too.
  static List<String> groups() {
    return List.copyOf(GROUPS.keySet());
  }

  /// Names, as the command line has them.
  static List<String> names() {
    return List.copyOf(ALL.keySet());
  }

  static Target named(String name) {
    Callable<Target> found = ALL.get(name);
    if (found != null) {
      try {
        return found.call();
      } catch (Exception e) {
        throw new IllegalStateException("cannot make the valid inputs of " + name, e);
      }
    }
    List<String> members = GROUPS.get(name);
    if (members == null) {
      throw new IllegalArgumentException("no target " + name + "; there are " + String.join(", ", ALL.keySet())
          + ", and the groups " + String.join(", ", GROUPS.keySet()));
    }
    return new Group(members.stream().map(Targets::named).toList());
  }
}

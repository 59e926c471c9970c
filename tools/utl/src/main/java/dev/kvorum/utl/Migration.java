package dev.kvorum.utl;

import dev.kvorum.cli.BadValueException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.Disk;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.schema.Schema;
import dev.kvorum.state.schema.SchemaException;
import dev.kvorum.state.schema.Version;
import dev.kvorum.wal.WalReading;
import dev.kvorum.wal.WalSnapshot;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `migrate`: has a member's database be as another minor version needs it, if the log can be read by that, too.
final class Migration {
  private static final Logger LOG = LoggerFactory.getLogger(Migration.class);

  private Migration() {}

  static void run(Disk disk, Invocation call) throws IOException, ToolException, InterruptedException {
    Version target = target(call.text("target-version"));
    Database database = Database.ofDirectory(call);
    try (Backend backend = database.openInDirectory(disk)) {
      Schema schema = Schema.load(backend);
      Version current = schema.detect(backend.batch().term());
      if (current == null) {
        throw new ToolException(ExitStatus.ERROR, "missing term information");
      }
      if (current.equals(target)) {
        LOG.atInfo().addKeyValue("storage-version", minor(current)).log("storage version up-to-date");
        return;
      }
      Path walDir = Database.directory(call).resolve("member").resolve("wal");
      migrate(backend, schema, target, neededByLog(disk, walDir), call.truth("force"));
      backend.committed(backend.write(backend.take()));
    }
  }

  private static void migrate(
      Backend backend, Schema schema, Version target, @Nullable Version neededByLog, boolean force)
      throws ToolException {
    try {
      for (Version step : schema.migrate(backend.batch(), target, neededByLog)) {
        LOG.atInfo().addKeyValue("new-storage-version", step.toString()).log("updated storage version");
      }
    } catch (SchemaException e) {
      if (!force) {
        throw new ToolException(ExitStatus.ERROR, String.valueOf(e.getMessage()));
      }
      LOG.atInfo().addKeyValue("error", e.getMessage()).log("normal migrate failed, trying with force");
      schema.record(backend.batch(), target);
      if (schema.recorded() == null) {
        LOG.warn("forcefully cleared storage version");
      } else {
        LOG.atWarn().addKeyValue("storage-version", minor(target)).log("forcefully set storage version");
      }
    }
  }

  private static Version target(String text) throws ToolException {
    int dot = text.indexOf('.');
    if (dot < 0 || text.indexOf('.', dot + 1) >= 0) {
      throw refused("wrong target version format, expected \"X.Y\", got " + GoText.quote(text));
    }
    Version target;
    try {
      target = Version.of(GoText.number(text.substring(0, dot), 10), GoText.number(text.substring(dot + 1), 10));
    } catch (BadValueException e) {
      throw refused("failed to parse target version: " + e.getMessage());
    }
    if (target.isBelow(Version.V3_5)) {
      throw refused("target version \"" + minor(target) + "\" not supported. Minimal \"3.5\"");
    }
    return target;
  }

  private static ToolException refused(String why) {
    return new ToolException(ExitStatus.BAD_ARGUMENTS, why);
  }

  private static String minor(Version version) {
    return version.major() + "." + version.minor();
  }

  /// The least version that can read the log from its last snapshot on; null when any can.
  private static @Nullable Version neededByLog(Disk disk, Path walDir) throws IOException {
    WalSnapshot start = WalReading.findStart(disk, walDir).snapshot();
    Version needed = null;
    for (Entry entry : WalReading.read(disk, walDir, start).entries()) {
      if (entry.type() == EntryType.NORMAL
          && !entry.data().isEmpty()
          && RequestCodec.decode(entry.data().array()).request() instanceof Request.DowngradeVersionTest test
          && (needed == null || needed.isBelow(test.needed()))) {
        needed = test.needed();
      }
    }
    return needed;
  }
}

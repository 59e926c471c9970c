package dev.kvorum.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// `bench/run backup`: checks the three targets of the continuous backup, with [BackupLoss], [BackupCost] and
/// [BackupRestore].
final class Backup {
  static final String COMMAND = "backup";

  /// The command line, checked. [dev.kvorum.bench.Options#USAGE] describes the values.
  record Options(
      List<String> parts,
      List<Values> values,
      int valueBytes,
      boolean isEncrypted,
      int rate,
      int kills,
      int rounds,
      int warmUpTurns,
      int turns,
      int seconds,
      int megabytes,
      int entries,
      @Nullable Path keep,
      Path binary,
      Site site) {
    static Options parse(Path root, String[] args) {
      Arguments arguments = new Arguments(args);
      Sides sides = Sides.parse(root, arguments);
      String keep = arguments.text("--keep", "");
      Options options =
          new Options(
              arguments.choices("--parts", "loss,cost,restore"),
              arguments.choices("--values", "json,random").stream()
                  .map(word -> Values.valueOf(word.toUpperCase(Locale.ROOT)))
                  .toList(),
              arguments.number("--value-size", 256, Template.STAMP_BYTES, 8_192),
              arguments.isGiven("--encrypt"),
              arguments.number("--rate", 1_000, 16, 100_000),
              arguments.number("--kills", 5, 1, 1_000),
              arguments.number("--rounds", 1, 1, 100),
              arguments.number("--warmup-turns", 2, 0, 100),
              arguments.number("--turns", 4, 1, 100),
              arguments.number("--seconds", 3, 1, 600),
              arguments.number("--megabytes", 1_000, 1, 8_000),
              arguments.number("--entries", 1_000_000, 1, 10_000_000),
              keep.isEmpty() ? null : Path.of(keep).toAbsolutePath(),
              sides.onlyOurs(COMMAND),
              sides.site());
      arguments.mustBeUsedUp();
      if (!Files.isExecutable(options.etcdutl())) {
        throw new IllegalArgumentException("no program is at " + options.etcdutl());
      }
      return options;
    }

    Path etcdutl() {
      return binary.resolveSibling("etcdutl");
    }

    Template put(Values kind) {
      return Template.put(Keys.REGISTRY, valueBytes, kind);
    }
  }

  private final Options options;

  Backup(Options options) {
    this.options = options;
  }

  /// The exit status: 1 if a target is missed or cannot be measured.
  int run() throws InterruptedException {
    boolean isMet = true;
    for (String part : options.parts()) {
      System.out.println("\n" + part);
      try {
        isMet &=
            switch (part) {
              case "loss" -> new BackupLoss(options).run();
              case "cost" -> new BackupCost(options).run();
              default -> new BackupRestore(options).run();
            };
      } catch (IOException e) {
        System.out.println(part + " could not be measured: " + e);
        isMet = false;
      }
    }
    return isMet ? 0 : 1;
  }
}

package dev.kvorum.bench.recovery;

import dev.kvorum.bench.load.Keys;
import dev.kvorum.bench.load.Template;
import dev.kvorum.bench.load.Values;
import dev.kvorum.bench.measure.Command;
import dev.kvorum.bench.measure.Rounds;
import dev.kvorum.bench.measure.Sides;
import dev.kvorum.testing.Arguments;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// `bench/run backup`: checks the three targets of the continuous backup, with [BackupLoss], [BackupCost] and
/// [BackupRestore].
public record Backup(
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
    Sides sides)
    implements Command {
  public static Backup parse(Path root, Arguments arguments) {
    String keep = arguments.text("--keep", "");
    Backup options =
        new Backup(
            arguments.choices("--parts", "loss,cost,restore"),
            arguments.choices("--values", List.of(Values.values())),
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
            Sides.parse(root, arguments).requireOnlyOurs("backup"));
    if (!Files.isExecutable(options.etcdutl())) {
      throw new IllegalArgumentException("no program is at " + options.etcdutl());
    }
    return options;
  }

  Path etcdutl() {
    return sides.measured().getFirst().binary().resolveSibling("etcdutl");
  }

  Template put(Values kind) {
    return Template.put(Keys.REGISTRY, valueBytes, kind);
  }

  @Override
  public boolean run() throws InterruptedException {
    List<Boolean> results = new ArrayList<>();
    for (String part : parts) {
      System.out.println("\n" + part);
      Command benchmark =
          switch (part) {
            case "loss" -> new BackupLoss(this)::run;
            case "cost" -> new BackupCost(this)::run;
            default -> new BackupRestore(this)::run;
          };
      Rounds.attempt(part, () -> results.add(benchmark.run()));
    }
    return results.size() == parts.size() && !results.contains(false);
  }
}

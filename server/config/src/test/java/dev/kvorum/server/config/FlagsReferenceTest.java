package dev.kvorum.server.config;

import static dev.kvorum.testing.ReferencePage.fact;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.server.config.FeatureGates.Gate;
import dev.kvorum.testing.ReferencePage;
import java.io.IOException;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

class FlagsReferenceTest {
  private static final int FLAGS_OF_ETCD = 113;
  private static final List<String> COMMAND_LINE_ONLY = List.of("version");
  private static final String INTRODUCTION =
      """
      A member reads each setting from a flag or from an environment variable. Setting both is an error. With \
      `--config-file`, the member reads only that file. A key in the file is the name of the flag without the leading \
      dashes, unless the entry names another key. A dot in a key stands for a nested mapping. `etcd --print-config` \
      shows the resulting settings. [Other variables](../operating/variables.md) configure the launcher and the JVM.

      Separate the values of a list with commas. Turn a Boolean flag off with `=false`. A duration has a unit, as in \
      `500ms` or `1h30m`. A flag without a default is empty.

      etcd refuses the flags that are marked **Only in Kvorum**. These flags also take durations such as `7d`, and \
      sizes such as `512Mi`.
      """;

  private final ReferencePage page = new ReferencePage("flags", "Flags of etcd", "the server's table of flags");

  @Test
  void thePageIsUpToDate() throws IOException {
    page.add(INTRODUCTION);
    addMemberFlags();
    page.add("## Feature gates");
    page.add("Set gates as in `--feature-gates=InitialCorruptCheck=true,CompactHashCheck=true`.");
    for (Gate gate : Gate.values()) {
      page.addEntry(
          gate.name(), gate.help(), fact("Default", String.valueOf(gate.byDefault())), fact("Stage", gate.stage()));
    }
    addOldFlags();
    addService("gateway", "TCP connections", FlagTable.GATEWAY);
    addService("grpc-proxy", "gRPC requests", FlagTable.PROXY);
    page.check();
  }

  @Test
  void aNewFlagIsMarkedAsOurOwn() {
    assertThat(names(flag -> !flag.isHidden() && !flag.own())).hasSize(FLAGS_OF_ETCD);
  }

  private void addMemberFlags() {
    String group = "";
    for (Flag flag : FlagTable.SERVER.all()) {
      if (flag.isHidden()) {
        continue;
      }
      if (!flag.group().equals(group)) {
        group = flag.group();
        page.add("## " + group);
      }
      page.addEntry(
          "--" + flag.name(),
          flag.help(),
          defaultOf(flag),
          COMMAND_LINE_ONLY.contains(flag.name()) ? "" : fact("Variable", flag.variable()),
          flag.yamlKey().equals(flag.name()) ? "" : fact("Key in the file", flag.yamlKey()),
          flag.yamlKey().isEmpty() ? "The file has no key for it." : "",
          flag.needs().isEmpty() ? "" : "Ignored without `--" + flag.needs() + "`.",
          flag.own() ? "**Only in Kvorum.**" : "");
    }
  }

  private void addOldFlags() {
    page.add("## Old flags");
    page.add("Kvorum still accepts these flags of etcd 3.5 and 3.6. etcd 3.7 refuses them.");
    for (RenamedFlags.Renamed old : RenamedFlags.ALL) {
      page.addEntry(
          "--" + old.name(),
          old.gate() == null ? "Use --" + old.replacement() : "Use the feature gate `" + old.gate() + "`");
    }
    page.add(fact("These flags are accepted and ignored", names(flag -> flag.type() == FlagType.IGNORED)));
  }

  private void addService(String name, String traffic, FlagTable table) {
    page.add("## etcd " + name);
    page.add("`etcd " + name + " start` forwards " + traffic + " to a cluster. Its flags have no variables.");
    table.all().forEach(flag -> page.addEntry("--" + flag.name(), flag.help(), defaultOf(flag)));
  }

  private static String defaultOf(Flag flag) {
    return fact("Default", flag.shownDefault());
  }

  private static List<String> names(Predicate<Flag> filter) {
    return FlagTable.SERVER.all().stream().filter(filter).map(flag -> "--" + flag.name()).toList();
  }
}

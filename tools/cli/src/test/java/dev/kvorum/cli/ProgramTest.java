package dev.kvorum.cli;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What cobra and pflag make of the same words was seen with etcdctl 3.7.4.
class ProgramTest {
  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "get a b                     | get [a, b] dash -1",
        "gat x                       | gather [x] dash -1",
        "le g 5                      | lease grant [5] dash -1",
        "-w json get a               | get [a] dash -1;write-out=json",
        "get a -wjson                | get [a] dash -1;write-out=json",
        "get -iw json a              | get [a] dash -1;write-out=json",
        "get --write-out=json=x a    | get [a] dash -1;write-out=json=x",
        "--endpoints a,b get --endpoints c k | get [k] dash -1;endpoints=[a, b, c]",
        "--endpoints \"a,b\",\"c\"\"d\",,e get | get [] dash -1;endpoints=[a,b, c\"d, e]",
        "--patience 5S get           | get [] dash -1;patience=PT5S",
        "get k --prefix --limit 0x10 | get [k] dash -1;prefix=true;limit=16",
        "get --prefix=f k            | get [k] dash -1;prefix=false",
        "get a -- --prefix -- b      | get [a, --prefix, --, b] dash 1",
        "get - a                     | get [-, a] dash -1",
        "--patience 1m30s get        | get [] dash -1;patience=PT1M30S"
      })
  void understandsWordsAsCobraDoes(String words, String understood) {
    Sample sample = Sample.run((words + (words.startsWith("gat") ? " --dir ." : "")).split(" +"));
    assertThat(sample.err()).isEmpty();
    assertThat(sample.out()).isEqualTo(understood.replace(';', '\n') + "\n");
    assertThat(sample.status()).isZero();
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "nonsense          | unknown command \"nonsense\" for \"tool\"",
        "get --prefx       | unknown flag: --prefx",
        "get -xyz          | unknown shorthand flag: 'x' in -xyz",
        "get ---x          | bad flag syntax: ---x",
        "get -w            | flag needs an argument: 'w' in -w",
        "--endpoints       | flag needs an argument: --endpoints",
        "get --limit x     | invalid argument \"x\" for \"--limit\" flag: strconv.ParseInt: parsing \"x\": "
            + "invalid syntax",
        "get --prefix=x    | invalid argument \"x\" for \"--prefix\" flag: strconv.ParseBool: parsing \"x\": "
            + "invalid syntax",
        "get --patience 5  | invalid argument \"5\" for \"--patience\" flag: time: missing unit in duration \"5\"",
        "gather            | required flag(s) \"dir\" not set",
        "completion        | accepts 1 arg(s), received 0",
        "completion tcsh   | invalid argument \"tcsh\" for \"tool completion\""
      })
  void refusesInCobrasWords(String words, String complaint) {
    Sample sample = Sample.run(words.split(" +"));
    assertThat(sample.err()).startsWith("Error: " + complaint + "\n");
    assertThat(sample.out()).isEmpty();
    assertThat(sample.status()).isEqualTo(1);
  }

  @Test
  void namesTheNearestCommandAndFlag() {
    assertThat(Sample.run("gte").err())
        .isEqualTo(
            """
            Error: unknown command "gte" for "tool"

            Did you mean this?
            \tget

            Run 'tool --help' for usage.
            """);
    assertThat(Sample.run("get", "--prefx").err()).contains("Usage:\n").endsWith("\nDid you mean --prefix?\n");
  }

  @Test
  void aCommandEndsWithItsOwnStatusAfterWhatItPrinted() {
    assertThat(Sample.run("get", "fail")).isEqualTo(new Sample(42, "get [fail] dash -1\n", "Error: as told\n"));
  }

  @Test
  void helpShowsCommandsByGroupAndFlagsWithTheirFallbacks() {
    String help =
        """
        Does this and that

        Usage:
          tool [command]

        Daily commands
          get         Reads
          lease       About leases

        Other commands
          completion  Writes a script that completes commands by Tab
          gather      Gathers
          help        Shows the help of a command
          options     Lists the flags that every command takes

        Use "tool [command] --help" for more information about a command.
        Use "tool options" for a list of global command-line options (applies to all commands).
        """;
    assertThat(Sample.run()).isEqualTo(new Sample(0, help, ""));
    assertThat(Sample.run("help")).isEqualTo(new Sample(0, help, ""));
    assertThat(Sample.run("help", "le", "gr")).isEqualTo(Sample.run("lease", "grant", "--help"));
    assertThat(Sample.run("get", "-h").out())
        .contains(
            """
            Usage:
              tool get <key>

            Flags:
              -h, --help          shows this help
              -i, --interactive   asks
                  --limit int     how many
                  --prefix        all below
            """);
    assertThat(Sample.run("options").out())
        .isEqualTo(
            """
            The following options can be passed to any command:

                  --endpoints strings   where (default [here])
                  --patience duration   how long (default 5s)
              -w, --write-out string    the format (default "simple")
            """);
    assertThat(Sample.run("help", "nothing").err()).startsWith("Unknown help topic [`nothing`]\nUsage:\n");
  }

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      value = {
        "''                  | completion,gather,get,help,lease,options,:4",
        "ge                  | get,:4",
        "get ''              | :0",
        "get --p             | --prefix,:4",
        "get --prefix --p    | :4",
        "get -w ''           | json,simple,:0",
        "get --write-out=j   | json,simple,:0",
        "lease ''            | grant,list,:4",
        "gather ''           | --dir,:0",
        "completion b        | bash,:4",
        "help lease ''       | grant,list,:4",
        "get -- --p          | :0",
        "nothing ''          | :0"
      })
  void completesWhatMayFollow(String words, String candidates) {
    Sample sample = Sample.run(("__completeNoDesc " + words).replace("''", "\0").replace("\0", "").split(" ", -1));
    assertThat(sample.out()).isEqualTo(candidates.replace(',', '\n') + "\n");
  }
}

package dev.kvorum.interop.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.rig.Commands;
import dev.kvorum.testing.Repository;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// One run of our `etcdctl doctor`.
record DoctorRun(Path directory, String output) {
  private static final Pattern FINDING = Pattern.compile("(?m)^(?:WARNING|CRITICAL) (\\S+): .*\n.*\n  \\$ (.*)$");

  static DoctorRun of(Path directory, String endpoints, String flags) {
    String line = "etcdctl doctor --command-timeout=15s --endpoints=" + endpoints + " " + flags + " || [ $? -ge 10 ]";
    String output = shell(directory, line);
    assertThat(output).contains("Members up: ");
    return new DoctorRun(directory, output);
  }

  /// Runs a line in `directory`, with our `etcdctl` on the path.
  static String shell(Path directory, String line) {
    String programs = String.valueOf(Repository.server().getParent());
    return Commands.run("sh", "-ec", "cd \"$1\"; PATH=\"$2:$PATH\"; " + line, "sh", directory.toString(), programs);
  }

  List<String> codes() {
    return FINDING.matcher(output).results().map(finding -> finding.group(1)).toList();
  }

  String command(String code) {
    assertThat(codes()).as(output).contains(code);
    return FINDING.matcher(output).results().toList().get(codes().indexOf(code)).group(2);
  }

  /// Runs the printed command of a finding, which must succeed.
  String follow(String code) {
    return shell(directory, command(code));
  }
}

package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.cli.ExitStatus;
import dev.kvorum.ctl.Etcdctl.Outcome;
import dev.kvorum.embed.Kvorum;
import org.junit.jupiter.api.Test;

class AuthenticationCommandsTest {
  @Test
  void usersMayDoWhatTheirRolesLetThem() throws Exception {
    try (Etcdctl tool = new Etcdctl(Kvorum.builder().flag("bcrypt-cost", "4").start())) {
      says(tool, "user add root:secret", "User root created\n");
      assertThat(tool.runWith("pw and more", "user add ann --interactive=false")).isEqualTo(done("User ann created\n"));
      says(tool, "role add reader", "Role reader created\n");
      says(tool, "role grant-permission reader read /a/ --prefix", "Role reader updated\n");
      says(tool, "role grant-permission reader readwrite k", "Role reader updated\n");
      says(
          tool,
          "role get reader",
          "Role reader\nKV Read:\n\t[/a/, /a0) (prefix /a/)\n\tk\nKV Write:\n\tk\n");
      says(tool, "user grant-role ann reader", "Role reader is granted to user ann\n");
      says(tool, "auth enable", "Authentication Enabled\n");
      says(tool, "put k v --user ann:pw", "OK\n");
      refuses(tool, "put /a/1 v --user ann:pw", ExitStatus.ERROR, "etcdserver: permission denied");
      refuses(
          tool,
          "get k --user ann:wrong",
          ExitStatus.BAD_CONNECTION,
          "etcdserver: authentication failed, invalid user ID or password");
      says(
          tool,
          "role revoke-permission reader k --user root:secret",
          "Permission of key k is revoked from role reader\n");
      refuses(tool, "get k --user ann:pw", ExitStatus.ERROR, "etcdserver: permission denied");
    }
  }

  private static Outcome done(String out) {
    return new Outcome(0, out, "");
  }

  private static void says(Etcdctl tool, String line, String out) {
    assertThat(tool.run(line)).as(line).isEqualTo(done(out));
  }

  private static void refuses(Etcdctl tool, String line, int status, String reason) {
    assertThat(tool.run(line)).as(line).isEqualTo(new Outcome(status, "", "Error: " + reason + "\n"));
  }
}

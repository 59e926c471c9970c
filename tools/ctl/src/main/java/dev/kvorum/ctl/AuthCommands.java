package dev.kvorum.ctl;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import java.io.IOException;

/// `auth`: enables, disables and shows authentication.
final class AuthCommands {
  private static final String ROOT = "root";

  private AuthCommands() {}

  /// Turns it on. The role `root` is made and given to the user `root` where that is missing; the user must be there.
  static void enable(Invocation call) throws ToolException, IOException, InterruptedException {
    takeNoWords(call, "enable");
    try (Session cluster = Session.open(call)) {
      while (!isEnabled(cluster)) {
        ProtoWriter role = new ProtoWriter(8);
        role.text(Pb.AuthRoleAddRequest.NAME, ROOT);
        cluster.ask("Auth/RoleAdd", role);
        ProtoWriter grant = new ProtoWriter(16);
        grant.text(Pb.AuthUserGrantRoleRequest.USER, ROOT);
        grant.text(Pb.AuthUserGrantRoleRequest.ROLE, ROOT);
        cluster.ask("Auth/UserGrantRole", grant);
      }
    }
    call.out().line("Authentication Enabled");
  }

  private static boolean isEnabled(Session cluster) throws ToolException, InterruptedException {
    try {
      cluster.ask("Auth/AuthEnable", new ProtoWriter(0));
      return true;
    } catch (ToolException e) {
      if (e.text().equals(EtcdError.ROOT_ROLE_NOT_EXIST.message())) {
        return false;
      }
      throw e;
    }
  }

  static void disable(Invocation call) throws ToolException, IOException, InterruptedException {
    takeNoWords(call, "disable");
    try (Session cluster = Session.open(call)) {
      cluster.ask("Auth/AuthDisable", new ProtoWriter(0));
    }
    call.out().line("Authentication Disabled");
  }

  static void status(Invocation call) throws ToolException, IOException, InterruptedException {
    takeNoWords(call, "status");
    try (Session cluster = Session.open(call)) {
      Message answer = cluster.ask("Auth/AuthStatus", new ProtoWriter(0));
      Display display = cluster.display();
      if (display.format() == Display.Format.SIMPLE) {
        Output out = display.out();
        out.line("Authentication Status: " + answer.truth(Pb.AuthStatusResponse.ENABLED));
        out.line("AuthRevision: " + Long.toUnsignedString(answer.number(Pb.AuthStatusResponse.AUTH_REVISION)));
      } else {
        display.whole(Shape.AUTH_STATUS, answer);
      }
    }
  }

  private static void takeNoWords(Invocation call, String name) throws ToolException {
    if (!call.words().isEmpty()) {
      throw new ArgumentsException("auth " + name + " command does not accept any arguments");
    }
  }
}

package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.util.List;

/// `user`: manages users and their roles. These commands have no timeout, because hashing a password is slow.
final class UserCommands {
  private UserCommands() {}

  static void add(Invocation call) throws ToolException, IOException, InterruptedException {
    String user = word(call, "user add command requires user name as its argument");
    String password = "";
    ProtoWriter options = new ProtoWriter(2);
    if (call.truth("no-password")) {
      options.flag(Pb.UserAddOptions.NO_PASSWORD, true);
    } else if (!call.text("new-user-password").isEmpty()) {
      password = call.text("new-user-password");
    } else if (user.indexOf(':') < 0) {
      password = newPassword(call, user);
    } else {
      password = user.substring(user.indexOf(':') + 1);
      user = user.substring(0, user.indexOf(':'));
      if (user.isEmpty()) {
        throw new ArgumentsException("empty user name is not allowed");
      }
    }
    ProtoWriter request = of(user, password);
    request.splice(Pb.AuthUserAddRequest.OPTIONS, options.toByteArray());
    tell(call, "Auth/UserAdd", request, "User " + user + " created");
  }

  static void changePassword(Invocation call) throws ToolException, IOException, InterruptedException {
    String user = word(call, "user passwd command requires user name as its argument");
    tell(call, "Auth/UserChangePassword", of(user, newPassword(call, user)), "Password updated");
  }

  /// With `--interactive` asked for twice, else one word of the input.
  private static String newPassword(Invocation call, String user) throws ToolException, IOException {
    if (!call.truth("interactive")) {
      String line = call.terminal().in().lineOrRest().strip();
      int space = line.indexOf(' ');
      return space < 0 ? line : line.substring(0, space);
    }
    String password = ask(call, "Password of " + user + ": ");
    if (password.isEmpty()) {
      throw new ArgumentsException("empty password");
    }
    if (!password.equals(ask(call, "Type password of " + user + " again for confirmation: "))) {
      throw new ArgumentsException("given passwords are different");
    }
    return password;
  }

  private static String ask(Invocation call, String prompt) throws ToolException {
    try {
      return PasswordPrompt.ask(call.terminal(), prompt);
    } catch (ToolException e) {
      throw new ArgumentsException("failed to ask password: " + e.text());
    }
  }

  static void delete(Invocation call) throws ToolException, IOException, InterruptedException {
    String user = word(call, "user delete command requires user name as its argument");
    tell(call, "Auth/UserDelete", of(user), "User " + user + " deleted");
  }

  static void grantRole(Invocation call) throws ToolException, IOException, InterruptedException {
    List<String> words = words(call, 2, "user grant command requires user name and role name as its argument");
    String done = "Role " + words.get(1) + " is granted to user " + words.get(0);
    tell(call, "Auth/UserGrantRole", of(words.get(0), words.get(1)), done);
  }

  static void revokeRole(Invocation call) throws ToolException, IOException, InterruptedException {
    List<String> words = words(call, 2, "user revoke-role requires user name and role name as its argument");
    String done = "Role " + words.get(1) + " is revoked from user " + words.get(0);
    tell(call, "Auth/UserRevokeRole", of(words.get(0), words.get(1)), done);
  }

  static void get(Invocation call) throws ToolException, IOException, InterruptedException {
    String user = word(call, "user get command requires user name as its argument");
    try (Session cluster = Session.open(call)) {
      Message answer = cluster.askPatiently("Auth/UserGet", of(user));
      Display display = cluster.display();
      Output out = display.out();
      if (call.truth("detail")) {
        out.line("User: " + user);
        for (String role : answer.texts(Pb.AuthUserGetResponse.ROLES)) {
          out.line("");
          RoleCommands.show(display, role, cluster.askPatiently("Auth/RoleGet", of(role)));
        }
      } else if (display.format() == Display.Format.SIMPLE) {
        out.line("User: " + user).text("Roles:");
        for (String role : answer.texts(Pb.AuthUserGetResponse.ROLES)) {
          out.text(" ").text(role);
        }
        out.line("");
      } else {
        display.whole(Shape.ROLES, answer);
      }
    }
  }

  static void list(Invocation call) throws ToolException, IOException, InterruptedException {
    words(call, 0, "user list command requires no arguments");
    try (Session cluster = Session.open(call)) {
      Message answer = cluster.askPatiently("Auth/UserList", new ProtoWriter(0));
      Display display = cluster.display();
      if (display.format() == Display.Format.SIMPLE) {
        answer.texts(Pb.AuthUserListResponse.USERS).forEach(display.out()::line);
      } else {
        display.whole(Shape.USERS, answer);
      }
    }
  }

  /// @param complaint when there are more or fewer words than `count`
  static List<String> words(Invocation call, int count, String complaint) throws ToolException {
    if (call.words().size() != count) {
      throw new ArgumentsException(complaint);
    }
    return call.words();
  }

  static String word(Invocation call, String complaint) throws ToolException {
    return words(call, 1, complaint).getFirst();
  }

  /// A request whose first fields are texts.
  static ProtoWriter of(String... texts) {
    ProtoWriter request = new ProtoWriter(64);
    for (int i = 0; i < texts.length; i++) {
      request.bytes(i + 1, NativeText.encode(texts[i]));
    }
    return request;
  }

  /// Asks for a change, and says that it was made.
  static void tell(Invocation call, String method, ProtoWriter request, String done)
      throws ToolException, IOException, InterruptedException {
    try (Session cluster = Session.open(call)) {
      Message answer = cluster.askPatiently(method, request);
      Display display = cluster.display();
      switch (display.format()) {
        case SIMPLE -> display.out().line(done);
        case FIELDS -> display.fields().header(answer);
        default -> display.whole(Shape.BARE, answer);
      }
    }
  }
}

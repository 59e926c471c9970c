package dev.kvorum.ctl;

import static dev.kvorum.ctl.UserCommands.of;
import static dev.kvorum.ctl.UserCommands.tell;
import static dev.kvorum.ctl.UserCommands.word;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// `role`: what users of a role may read and write.
final class RoleCommands {
  /// As the end of a range: everything from its start on.
  private static final byte[] OPEN = {0};

  private static final byte[] NONE = {};

  private RoleCommands() {}

  static void add(Invocation call) throws ToolException, IOException, InterruptedException {
    String role = word(call, "role add command requires role name as its argument");
    tell(call, "Auth/RoleAdd", of(role), "Role " + role + " created");
  }

  static void delete(Invocation call) throws ToolException, IOException, InterruptedException {
    String role = word(call, "role delete command requires role name as its argument");
    tell(call, "Auth/RoleDelete", of(role), "Role " + role + " deleted");
  }

  static void list(Invocation call) throws ToolException, IOException, InterruptedException {
    UserCommands.words(call, 0, "role list command requires no arguments");
    try (Session cluster = Session.open(call)) {
      Message answer = cluster.askPatiently("Auth/RoleList", new ProtoWriter(0));
      Display display = cluster.display();
      switch (display.format()) {
        case SIMPLE -> answer.texts(Pb.AuthRoleListResponse.ROLES).forEach(display.out()::line);
        case FIELDS -> {
          display.fields().header(answer);
          display.out().text("\"Roles\" :");
          for (String role : answer.texts(Pb.AuthRoleListResponse.ROLES)) {
            display.out().text(" ").text(GoText.quote(role));
          }
          display.out().line("");
        }
        default -> display.whole(Shape.ROLES, answer);
      }
    }
  }

  static void get(Invocation call) throws ToolException, IOException, InterruptedException {
    String role = word(call, "role get command requires role name as its argument");
    try (Session cluster = Session.open(call)) {
      show(cluster.display(), role, cluster.askPatiently("Auth/RoleGet", of(role)));
    }
  }

  static void show(Display display, String role, Message answer) throws ToolException, IOException {
    switch (display.format()) {
      case SIMPLE -> showSimply(display.out(), role, answer.messages(Pb.AuthRoleGetResponse.PERM));
      case FIELDS -> {
        Fields fields = display.fields();
        fields.header(answer);
        for (Message permission : answer.messages(Pb.AuthRoleGetResponse.PERM)) {
          fields.bare("PermType", " " + typeName(permission.number(Pb.Permission.PERM_TYPE)));
          fields.quoted("Key", permission.text(Pb.Permission.KEY));
          fields.quoted("RangeEnd", permission.text(Pb.Permission.RANGE_END));
        }
      }
      default -> display.whole(Shape.ROLE, answer);
    }
  }

  private static String typeName(long type) {
    return switch ((int) type) {
      case Pb.Permission.Type.READ -> "READ";
      case Pb.Permission.Type.WRITE -> "WRITE";
      case Pb.Permission.Type.READWRITE -> "READWRITE";
      default -> Long.toString(type);
    };
  }

  private static void showSimply(Output out, String role, List<Message> permissions) throws IOException {
    out.line("Role " + role);
    boolean isAlmighty = role.equals("root") && permissions.isEmpty();
    for (int type = Pb.Permission.Type.READ; type <= Pb.Permission.Type.WRITE; type++) {
      out.line(type == Pb.Permission.Type.READ ? "KV Read:" : "KV Write:");
      if (isAlmighty) {
        out.line("\t[, <open ended>");
      }
      for (Message permission : permissions) {
        if (permission.number(Pb.Permission.PERM_TYPE) == type
            || permission.number(Pb.Permission.PERM_TYPE) == Pb.Permission.Type.READWRITE) {
          out.text("\t").line(range(permission.bytes(Pb.Permission.KEY), permission.bytes(Pb.Permission.RANGE_END)));
        }
      }
    }
  }

  private static String range(byte[] key, byte[] end) {
    String text = NativeText.decode(key);
    if (end.length == 0) {
      return text;
    }
    String range = interval(text, end);
    return key.length > 0 && Arrays.equals(KeyRange.prefix(key).end(), end) ? range + " (prefix " + text + ")" : range;
  }

  private static String interval(String key, byte[] end) {
    return Arrays.equals(end, OPEN) ? "[" + key + ", <open ended>" : "[" + key + ", " + NativeText.decode(end) + ")";
  }

  static void grantPermission(Invocation call) throws ToolException, IOException, InterruptedException {
    List<String> words = call.words();
    if (words.size() < 3) {
      throw new ArgumentsException(
          "role grant command requires role name, permission type, and key [endkey] as its argument");
    }
    int type =
        switch (words.get(1).toUpperCase(Locale.ROOT)) {
          case "READ" -> Pb.Permission.Type.READ;
          case "WRITE" -> Pb.Permission.Type.WRITE;
          case "READWRITE" -> Pb.Permission.Type.READWRITE;
          default -> throw new ArgumentsException("invalid permission type: " + words.get(1));
        };
    ProtoWriter request = of(words.get(0));
    int permission = request.open(Pb.AuthRoleGrantPermissionRequest.PERM);
    request.number(Pb.Permission.PERM_TYPE, type);
    request.bytes(Pb.Permission.KEY, key(words.get(2)));
    request.bytes(Pb.Permission.RANGE_END, end(call, words.subList(2, words.size())));
    request.close(permission);
    tell(call, "Auth/RoleGrantPermission", request, "Role " + words.get(0) + " updated");
  }

  static void revokePermission(Invocation call) throws ToolException, IOException, InterruptedException {
    List<String> words = call.words();
    if (words.size() < 2) {
      throw new ArgumentsException(
          "role revoke-permission command requires role name and key [endkey] as its argument");
    }
    byte[] end = end(call, words.subList(1, words.size()));
    ProtoWriter request = of(words.get(0));
    request.bytes(Pb.AuthRoleRevokePermissionRequest.KEY, key(words.get(1)));
    request.bytes(Pb.AuthRoleRevokePermissionRequest.RANGE_END, end);
    String what = end.length == 0 ? "key " + words.get(1) : "range " + interval(words.get(1), end);
    tell(
        call, "Auth/RoleRevokePermission", request, "Permission of " + what + " is revoked from role " + words.get(0));
  }

  /// The server takes no empty key; the first one there can be means the same.
  private static byte[] key(String word) {
    return word.isEmpty() ? OPEN : NativeText.encode(word);
  }

  /// Where the range ends that `key [endkey]` and the flags mean; empty for a single key.
  private static byte[] end(Invocation call, List<String> words) throws ToolException {
    boolean isPrefix = call.truth("prefix");
    boolean isOpen = call.truth("from-key");
    boolean isAll = words.getFirst().isEmpty();
    if (isPrefix && isOpen && (isAll || words.size() == 1)) {
      throw new ArgumentsException("--from-key and --prefix flags are mutually exclusive");
    }
    if (isAll) {
      return isPrefix || isOpen ? OPEN : NONE;
    }
    if (words.size() > 1 && (isPrefix || isOpen)) {
      String flag = isPrefix ? "--prefix" : "--from-key";
      throw new ArgumentsException("unexpected endkey argument with " + flag + " flag");
    }
    if (words.size() > 1) {
      return NativeText.encode(words.get(1));
    }
    return isPrefix ? KeyRange.prefix(NativeText.encode(words.getFirst())).end() : isOpen ? OPEN : NONE;
  }
}

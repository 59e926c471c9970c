package dev.kvorum.ctl;

import dev.kvorum.cli.Command;
import dev.kvorum.cli.Flag;

/// The definitions of the commands for users and roles.
final class AuthenticationCommands {
  private AuthenticationCommands() {}

  static Command.Group group() {
    return new Command.Group(
        "Authentication commands",
        Command.parent(
            "auth",
            "Turns authentication on and off",
            new Command("enable", "", "Enables authentication; the user root must exist"),
            new Command("disable", "", "Disables authentication"),
            new Command("status", "", "Shows whether authentication is enabled")),
        user(),
        role());
  }

  private static Command user() {
    Flag interactive =
        Flag.trueUnlessDenied("interactive", "ask for the password at the terminal; if false, read a word from stdin");
    return Command.parent(
        "user",
        "Lists, adds and changes users",
        new Command(
            "add", "<user name or user:password> [options]", "Adds a user", interactive,
            Flag.text("new-user-password", "", "the password"),
            Flag.truth("no-password", "add a user who logs in only with a client certificate")),
        new Command("delete", "<user name>", "Deletes a user"),
        new Command(
            "get", "<user name> [options]", "Shows a user's roles",
            Flag.truth("detail", "also show the permissions of each role")),
        new Command("list", "", "Lists all users"),
        new Command("passwd", "<user name> [options]", "Changes a user's password", interactive),
        new Command("grant-role", "<user name> <role name>", "Grants a role to a user"),
        new Command("revoke-role", "<user name> <role name>", "Revokes a role from a user"));
  }

  private static Command role() {
    Flag prefix = Flag.truth("prefix", "all keys that begin with <key>");
    Flag fromKey = Flag.truth("from-key", "all keys from <key> on, in byte order");
    return Command.parent(
        "role",
        "Lists, adds and changes roles",
        new Command("add", "<role name>", "Adds a role"),
        new Command("delete", "<role name>", "Deletes a role"),
        new Command("get", "<role name>", "Shows what a role may read and write"),
        new Command("list", "", "Lists all roles"),
        new Command(
            "grant-permission", "[options] <role name> <permission type> <key> [endkey]",
            "Lets a role read, write or readwrite a key, or the keys [key, endkey)", prefix, fromKey),
        new Command(
            "revoke-permission", "<role name> <key> [endkey]", "Revokes a permission from a role", prefix, fromKey));
  }
}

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
            new Command("enable", "", "Turns it on; the user root has to be there"),
            new Command("disable", "", "Turns it off"),
            new Command("status", "", "Tells whether it is on")),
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
            Flag.truth("no-password", "without a password: for who has a certificate in that name")),
        new Command("delete", "<user name>", "Deletes a user"),
        new Command(
            "get", "<user name> [options]", "Tells a user's roles",
            Flag.truth("detail", "and what each of them may do")),
        new Command("list", "", "Lists all users"),
        new Command("passwd", "<user name> [options]", "Changes a user's password", interactive),
        new Command("grant-role", "<user name> <role name>", "Gives a user a role"),
        new Command("revoke-role", "<user name> <role name>", "Takes a role from a user"));
  }

  private static Command role() {
    Flag prefix = Flag.truth("prefix", "all keys that begin with <key>");
    Flag fromKey = Flag.truth("from-key", "all keys from <key> on, by their bytes");
    return Command.parent(
        "role",
        "Lists, adds and changes roles",
        new Command("add", "<role name>", "Adds a role"),
        new Command("delete", "<role name>", "Deletes a role"),
        new Command("get", "<role name>", "Tells what a role may read and write"),
        new Command("list", "", "Lists all roles"),
        new Command(
            "grant-permission", "[options] <role name> <permission type> <key> [endkey]",
            "Lets a role read, write or readwrite a key, or the keys [key, endkey)", prefix, fromKey),
        new Command(
            "revoke-permission", "<role name> <key> [endkey]", "Takes that from a role again", prefix, fromKey));
  }
}

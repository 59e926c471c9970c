package dev.kvorum.ctl;

import dev.kvorum.cli.BadValueException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Flag;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.SettingText;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// The flags that every command takes, and the environment variables that may stand for them.
final class GlobalFlags {
  private static final String PREFIX = "ETCDCTL_";
  private static final String SHADOWED =
      "conflicting environment variable is shadowed by corresponding command-line flag "
          + "(either unset environment variable or disable flag))";

  private GlobalFlags() {}

  static List<Flag> all() {
    return List.of(
        Flag.texts("endpoints", "127.0.0.1:2379", "client addresses of the members, separated by commas"),
        Flag.truth("debug", "log the client's activity to stderr"),
        Flag.text("write-out", "simple", "the output format: fields, json, protobuf, simple or table")
            .withLetter('w')
            .offering("fields", "json", "protobuf", "simple", "table"),
        Flag.truth("hex", "show keys, values and IDs in hexadecimal"),
        Flag.duration("dial-timeout", "2s", "how long to wait for a member, unless --command-timeout is longer"),
        Flag.duration("command-timeout", "5s", "how long a short command may take"),
        Flag.duration("keepalive-time", "2s", "the idle time after which the client pings a member"),
        Flag.duration("keepalive-timeout", "6s", "how long to wait for the response to a ping"),
        Flag.number("max-request-bytes", 0, "the largest request to send (0 stands for 2 MiB)"),
        Flag.number("max-recv-bytes", 0, "the largest response to accept (0 stands for 2 GiB)"),
        Flag.trueUnlessDenied("insecure-transport", "use no TLS, unless a certificate or https is given"),
        Flag.trueUnlessDenied("insecure-discovery", "accept members without TLS from SRV records"),
        Flag.truth("insecure-skip-tls-verify", "do not verify server certificates (for tests only)"),
        Flag.text("cert", "", "this client's certificate, a PEM file"),
        Flag.text("key", "", "the private key of the client certificate, a PEM file"),
        Flag.text("cacert", "", "the certificate authorities of the servers, a PEM file"),
        Flag.text("auth-jwt-token", "", "a JWT to use instead of a user and a password"),
        Flag.text("user", "", "name[:password] to log in with; prompts for a missing password"),
        Flag.text("password", "", "the password, if --user has the name alone"),
        Flag.text("discovery-srv", "", "domain whose SRV records name the members").withLetter('d'),
        Flag.text("discovery-srv-name", "", "the suffix of the service name in the SRV records"));
  }

  /// Reads flags from environment variables. Setting both a flag and its variable is an error.
  static void readVariables(Invocation call) throws ToolException {
    Map<String, String> variables = call.terminal().variables();
    for (Flag flag : call.tool().flags()) {
      String variable = variable(flag);
      String value = variables.get(variable);
      if (value != null && call.flags().isGiven(flag.name())) {
        log(call, "fatal", SHADOWED, variable);
        throw new ToolException(ExitStatus.ERROR, "");
      }
      if (value != null && !value.isEmpty()) {
        try {
          // A text, such as a password, stays as it is. A list has its own rules for quotes.
          boolean isText = flag.kind() == Flag.Kind.TEXT || flag.kind() == Flag.Kind.TEXTS;
          call.flags().set(flag, isText ? value : SettingText.trim(value));
        } catch (BadValueException e) {
          log(call, "warn", "ignored environment variable: " + e.getMessage(), variable);
        }
      }
    }
    for (Map.Entry<String, String> entry : variables.entrySet()) {
      if (entry.getKey().startsWith(PREFIX) && !isKnown(call, entry.getKey())) {
        log(call, "warn", "unrecognized environment variable", entry.getKey() + "=" + entry.getValue());
      }
    }
  }

  private static boolean isKnown(Invocation call, String variable) {
    for (Flag flag : call.tool().flags()) {
      if (variable.equals(variable(flag))) {
        return true;
      }
    }
    return call.path().equals("watch") && variable.startsWith(PREFIX + "WATCH_");
  }

  static String variable(Flag flag) {
    return PREFIX + flag.name().replace('-', '_').toUpperCase(Locale.ROOT);
  }

  private static void log(Invocation call, String level, String message, String variable) {
    LogLines.write(call.err(), level, message, "environment-variable", variable);
  }
}

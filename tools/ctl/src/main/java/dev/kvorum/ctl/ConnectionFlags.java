package dev.kvorum.ctl;

import dev.kvorum.api.net.NameCache;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.ClusterSettings;
import dev.kvorum.client.rpc.Credentials;
import dev.kvorum.client.rpc.Endpoints;
import dev.kvorum.client.rpc.SettingText;
import dev.kvorum.client.rpc.Tls;
import dev.kvorum.env.NativeText;
import dev.kvorum.env.SrvRecords;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Reads the global flags for the endpoints, the transport and the user.
final class ConnectionFlags {
  private static final int SEND_BYTES_MAX = 2 << 20;

  private ConnectionFlags() {}

  static ClusterSettings settings(Invocation call, int receiveBytesMax) throws ToolException {
    if (call.truth("debug")) {
      tellFlags(call);
    }
    List<String> endpoints = endpoints(call);
    if (hasHostName(endpoints)) {
      NameCache.forgetSoon();
    }
    return ClusterSettings.of(endpoints)
        .withTls(tls(call, "", endpoints, !call.truth("insecure-skip-tls-verify")))
        .withCredentials(credentials(call))
        .withKeepAlive(call.flags().duration("keepalive-time"), call.flags().duration("keepalive-timeout"))
        .withMessageLimits(
            limit(call.number("max-request-bytes"), SEND_BYTES_MAX),
            limit(call.number("max-recv-bytes"), receiveBytesMax));
  }

  /// Where `make-mirror` copies to: by flags of the same names behind `dest-`, and in all else as `source`.
  static ClusterSettings destination(Invocation call, ClusterSettings source) throws ToolException {
    List<String> endpoints = List.of(SettingText.trim(call.words().getFirst()));
    return source
        .withEndpoints(endpoints)
        .withTls(tls(call, "dest-", endpoints, true))
        .withCredentials(password(call, "dest-", "Destination Password: "));
  }

  /// @param prefix of the flags' names; @return null for none
  private static @Nullable Tls tls(Invocation call, String prefix, List<String> endpoints, boolean verifies)
      throws ToolException {
    Path certificate = file(call, prefix + "cert");
    Path key = file(call, prefix + "key");
    Path authorities = file(call, prefix + "cacert");
    boolean isWanted = !verifies || !call.truth(prefix + "insecure-transport");
    // commands such as `endpoint health` dial each endpoint alone, and must use TLS for the `b` of `https://a,b` too
    if (!isWanted && certificate == null && key == null && authorities == null && !Endpoints.requireTls(endpoints)) {
      return null;
    }
    NativeTls.install();
    return checked(new Tls(authorities, certificate, key, verifies));
  }

  /// Whether an endpoint has a letter after its scheme. The JVM's cache settings cost a tool some milliseconds.
  private static boolean hasHostName(List<String> endpoints) {
    for (String endpoint : endpoints) {
      for (int i = endpoint.indexOf("//") + 1; i < endpoint.length(); i++) {
        if (Character.isLetter(endpoint.charAt(i))) {
          return true;
        }
      }
    }
    return false;
  }

  private static void tellFlags(Invocation call) {
    call.tool().flags().stream()
        .map(flag -> GlobalFlags.variable(flag) + "=" + call.flags().shown(flag))
        .sorted()
        .forEach(call.err()::line);
  }

  private static List<String> endpoints(Invocation call) throws ToolException {
    String domain = call.text("discovery-srv");
    if (!domain.isEmpty()) {
      List<String> found =
          SrvEndpoints.find(
              service -> SrvRecords.find(SrvRecords.SYSTEM, service, domain),
              call.text("discovery-srv-name"),
              call.truth("insecure-discovery"),
              call.err());
      if (!found.isEmpty()) {
        return found;
      }
    }
    List<String> endpoints = Endpoints.split(call.flags().texts("endpoints"));
    if (endpoints.isEmpty()) {
      throw new ToolException(ExitStatus.BAD_CONNECTION, "etcdclient: no available endpoints");
    }
    return endpoints;
  }

  private static @Nullable Credentials credentials(Invocation call) throws ToolException {
    String token = call.text("auth-jwt-token");
    return token.isEmpty() ? password(call, "", "Password: ") : new Credentials.Token(token);
  }

  /// The credentials from `--user` and `--password`, or from a prompt.
  ///
  /// @param prefix of the flags' names
  /// @return null when no user is given
  private static @Nullable Credentials password(Invocation call, String prefix, String prompt) throws ToolException {
    String user = call.text(prefix + "user");
    String password = call.text(prefix + "password");
    if (user.isEmpty()) {
      return null;
    }
    int colon = user.indexOf(':');
    if (!password.isEmpty()) {
      return new Credentials.Password(user, password);
    }
    return colon < 0
        ? new Credentials.Password(user, PasswordPrompt.ask(call.terminal(), prompt))
        : new Credentials.Password(user.substring(0, colon), user.substring(colon + 1));
  }

  private static int limit(long given, int otherwise) {
    return given <= 0 ? otherwise : (int) Math.min(given, Integer.MAX_VALUE);
  }

  /// Null when the flag is not given; a file without a name is more likely an empty variable of a script.
  private static @Nullable Path file(Invocation call, String flag) throws ToolException {
    String name = call.text(flag);
    if (name.isEmpty() && call.flags().isGiven(flag)) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, "empty string is passed to --" + flag + " option");
    }
    return name.isEmpty() ? null : NativeText.path(name);
  }

  private static Tls checked(Tls tls) throws ToolException {
    try {
      tls.check();
      return tls;
    } catch (IOException e) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, String.valueOf(e.getMessage()));
    }
  }
}

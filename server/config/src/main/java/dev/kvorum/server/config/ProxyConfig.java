package dev.kvorum.server.config;

import dev.kvorum.server.config.ServerConfig.Discovery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// What `etcd grpc-proxy start` was told.
///
/// @param port how clients are served: as by a member, whose settings these are
/// @param cluster how members are spoken to, and where they are
/// @param domain where they are looked up instead
/// @param resolver where it registers
/// @param advertised as clients reach the proxy; empty when they may know of the members
/// @param namespace prefix of all keys that clients see; mostly empty
/// @param syncNanos how often members are asked for their addresses; 0 for never
/// @param ordersReads whether no read may be older than one before it
/// @param inertFlags flags that were given and have no effect here
public record ProxyConfig(
    ServerConfig port,
    Discovery cluster,
    SrvDomain domain,
    Traffic traffic,
    Resolver resolver,
    String advertised,
    String namespace,
    long syncNanos,
    boolean ordersReads,
    Diagnosis diagnosis,
    List<String> inertFlags) {
  /// @param requestBytesMax and `answerBytesMax`: the largest message in either direction
  /// @param pingsIdle whether members are pinged also while nothing is asked
  public record Traffic(int requestBytesMax, int answerBytesMax, boolean pingsIdle) {}

  /// Where proxies register, so that each can list all of them.
  ///
  /// @param prefix of their keys; empty for no registration
  /// @param ttlSeconds of a registration's lease
  public record Resolver(String prefix, long ttlSeconds) {}

  /// @param logsCalls whether each call has a line in the log
  public record Diagnosis(boolean debug, boolean pprof, boolean logsCalls) {}

  private static final long DIAL_NANOS = 5_000_000_000L;

  /// Flags that a member has, too, under the same name or another.
  private static final Map<String, String> OF_A_MEMBER =
      Map.ofEntries(
          Map.entry("data-dir", "data-dir"),
          Map.entry("cert-file", "cert-file"),
          Map.entry("key-file", "key-file"),
          Map.entry("trusted-ca-file", "trusted-ca-file"),
          Map.entry("client-crl-file", "client-crl-file"),
          Map.entry("auto-tls", "auto-tls"),
          Map.entry("self-signed-cert-validity", "self-signed-cert-validity"),
          Map.entry("listen-cipher-suites", "cipher-suites"),
          Map.entry("tls-min-version", "tls-min-version"),
          Map.entry("tls-max-version", "tls-max-version"),
          Map.entry("grpc-keepalive-min-time", "grpc-keepalive-min-time"),
          Map.entry("grpc-keepalive-interval", "grpc-keepalive-interval"),
          Map.entry("grpc-keepalive-timeout", "grpc-keepalive-timeout"),
          Map.entry("max-concurrent-streams", "max-concurrent-streams"),
          Map.entry("metrics-addr", "listen-metrics-urls"));

  /// @param words behind `grpc-proxy`
  static StartRequest read(List<String> words) {
    return new ServiceCommand("grpc-proxy", FlagTable.PROXY).read(words, ProxyConfig::start);
  }

  private static StartRequest start(ConfigValues values) throws ValueException {
    Resolver resolver = new Resolver(values.text("resolver-prefix"), values.number("resolver-ttl"));
    if (!resolver.prefix().isEmpty() && resolver.ttlSeconds() < 1) {
      throw new ValueException("invalid resolver-ttl " + resolver.ttlSeconds());
    }
    if (resolver.prefix().isEmpty() && resolver.ttlSeconds() > 0) {
      throw new ValueException("invalid resolver-prefix \"\"");
    }
    boolean secure = values.isGiven("cert-file") || values.isGiven("key-file") || values.bool("auto-tls");
    String url = (secure ? "https://" : "http://") + values.text("listen-addr");
    List<String> member = new ArrayList<>(List.of("--listen-client-urls=" + url, "--advertise-client-urls=" + url));
    member.add("--data-dir=" + values.fileName("data-dir"));
    OF_A_MEMBER.forEach(
        (ours, theirs) -> {
          ConfigValues.Given said = values.given(ours);
          if (said != null) {
            member.add("--" + theirs + "=" + said.text());
          }
        });
    return switch (Arguments.read("etcd", member, Map.of(), () -> "")) {
      case StartRequest.Serve(ServerConfig port, List<Note> notes) ->
          new StartRequest.Mediate(
              new ProxyConfig(
                  port,
                  cluster(values),
                  SrvDomain.of(values, "cacert"),
                  traffic(values),
                  resolver,
                  values.text("advertise-client-url"),
                  values.text("namespace"),
                  values.number("endpoints-auto-sync-interval"),
                  values.bool("experimental-serializable-ordering"),
                  diagnosis(values),
                  inert(values)));
      case StartRequest refused -> refused;
    };
  }

  private static Diagnosis diagnosis(ConfigValues values) {
    return new Diagnosis(
        values.bool("debug"), values.bool("enable-pprof"), values.bool("experimental-enable-grpc-logging"));
  }

  private static Traffic traffic(ConfigValues values) {
    return new Traffic(
        Math.clamp(values.number("max-send-bytes"), 1, Integer.MAX_VALUE),
        Math.clamp(values.number("max-recv-bytes"), 1, Integer.MAX_VALUE),
        values.bool("permit-without-stream"));
  }

  private static List<String> inert(ConfigValues values) {
    return values.table().all().stream()
        .filter(flag -> flag.inert() && values.isGiven(flag.name()))
        .map(Flag::name)
        .toList();
  }

  private static Discovery cluster(ConfigValues values) {
    boolean plain = !values.isGiven("cacert") && !values.isGiven("cert") && !values.bool("insecure-skip-tls-verify");
    return new Discovery(
        "",
        values.strings("endpoints"),
        DIAL_NANOS,
        DIAL_NANOS,
        values.number("dial-keepalive-time"),
        values.number("dial-keepalive-timeout"),
        plain,
        values.bool("insecure-skip-tls-verify"),
        values.fileName("cert"),
        values.fileName("key"),
        values.fileName("cacert"),
        "",
        "",
        "",
        "");
  }
}

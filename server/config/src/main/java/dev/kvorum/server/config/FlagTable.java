package dev.kvorum.server.config;

import static dev.kvorum.server.config.FlagType.BOOL;
import static dev.kvorum.server.config.FlagType.CLUSTER_STATE;
import static dev.kvorum.server.config.FlagType.DURATION;
import static dev.kvorum.server.config.FlagType.DURATION_WITH_DAYS;
import static dev.kvorum.server.config.FlagType.FALLBACK;
import static dev.kvorum.server.config.FlagType.GATES;
import static dev.kvorum.server.config.FlagType.IGNORED;
import static dev.kvorum.server.config.FlagType.INT;
import static dev.kvorum.server.config.FlagType.INT64;
import static dev.kvorum.server.config.FlagType.LIST;
import static dev.kvorum.server.config.FlagType.ORIGINS;
import static dev.kvorum.server.config.FlagType.SET;
import static dev.kvorum.server.config.FlagType.SIZE;
import static dev.kvorum.server.config.FlagType.STRING;
import static dev.kvorum.server.config.FlagType.UINT;
import static dev.kvorum.server.config.FlagType.UINT32;
import static dev.kvorum.server.config.FlagType.UINT64;
import static dev.kvorum.server.config.FlagType.URLS;
import static dev.kvorum.server.config.FlagType.V2_DEPRECATION;

import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Every flag of the server, each described once: parsing, `ETCD_*` variables, the configuration file and the help
/// text all read this table, in this order. `docs/reference/flags.md` is generated from it.
///
/// A flag marked inert is read and checked, but has no effect. The start says so in the log.
final class FlagTable {
  private static final String LOG_ROTATION =
      "{\"maxsize\": 100, \"maxage\": 0, \"maxbackups\": 0, \"localtime\": false, \"compress\": false}";

  /// Words that old command lines carry and that have long meant nothing.
  private static final List<String> IGNORED_NAMES =
      List.of(
          "cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "config", "force",
          "max-result-buffer", "max-retry-attempts", "peer-heartbeat-interval", "peer-election-timeout",
          "retry-interval", "snapshot", "v", "vv", "test.coverprofile", "test.outputdir");

  /// Of a member: the one table.
  static final FlagTable SERVER = new FlagTable(FlagTable::server);

  /// Of `etcd gateway start`.
  static final FlagTable GATEWAY = new FlagTable(FlagTable::gateway);

  /// Of `etcd grpc-proxy start`.
  static final FlagTable PROXY = new FlagTable(FlagTable::proxy);

  private final Map<String, Flag> byName = new LinkedHashMap<>();
  private String group = "";
  private @Nullable Row open;

  private FlagTable(Consumer<FlagTable> rows) {
    rows.accept(this);
    close();
  }

  private void gateway() {
    group("Gateway");
    add("listen-addr", STRING, "127.0.0.1:23790", "Address to listen on, as host:port.");
    add("endpoints", LIST, "127.0.0.1:2379", "Client addresses of the cluster's members.");
    add("discovery-srv", STRING, "", "DNS domain whose SRV records name the members, instead of --endpoints.");
    add("discovery-srv-name", STRING, "", "Suffix of the service name in the SRV records.");
    add("insecure-discovery", BOOL, "false",
        "Trust the SRV records. Otherwise each member must have a certificate for the domain.");
    add("trusted-ca-file", STRING, "", "Certificate authorities of the members in the SRV records.");
    add("retry-delay", DURATION, "1m0s", "Time for which an unreachable member is skipped.");
  }

  private void proxy() {
    group("Clients");
    add("listen-addr", STRING, "127.0.0.1:23790", "Address to listen on, as host:port.");
    add("metrics-addr", STRING, "", "Another URL at which to serve /metrics and /health.");
    add("data-dir", STRING, "default.proxy", "Directory for certificates made by --auto-tls.");
    add("cert-file", STRING, "", "Certificate to show to clients.");
    add("key-file", STRING, "", "Private key of --cert-file.");
    add("trusted-ca-file", STRING, "", "Certificate authorities of client certificates.");
    add("client-crl-file", STRING, "", "List of revoked certificates of clients.");
    add("auto-tls", BOOL, "false", "Serve clients with a generated, self-signed certificate.");
    add("self-signed-cert-validity", UINT, "1", "Years for which a self-signed certificate is valid.").unit("years");
    add("listen-cipher-suites", LIST, "", "TLS cipher suites for clients; empty for the defaults.");
    add("tls-min-version", STRING, "TLS1.2", "Lowest TLS version for clients.");
    add("tls-max-version", STRING, "", "Highest TLS version for clients; empty for the newest.");
    add("grpc-keepalive-min-time", DURATION, "5s", "Shortest time that a client must leave between two pings.");
    add("grpc-keepalive-interval", DURATION, "2h0m0s", "How often silent clients are pinged.");
    add("grpc-keepalive-timeout", DURATION, "20s", "How long a client may take to answer a ping.");
    add("max-concurrent-streams", UINT32, "4294967295", "Streams a client may have open at once.");
    group("Cluster");
    add("endpoints", LIST, "127.0.0.1:2379", "Client addresses of the cluster's members.");
    add("discovery-srv", STRING, "", "DNS domain whose SRV records name the members, instead of --endpoints.");
    add("discovery-srv-name", STRING, "", "Suffix of the service name in the SRV records.");
    add("insecure-discovery", BOOL, "false", "Trust the SRV records without verifying the members.");
    add("cacert", STRING, "", "Certificate authorities of the members.");
    add("cert", STRING, "", "Certificate to show to members.");
    add("key", STRING, "", "Private key of --cert.");
    add("insecure-skip-tls-verify", BOOL, "false", "Do not verify the members' certificates. For tests only.");
    add("dial-keepalive-time", DURATION, "0s", "How often silent members are pinged; 0 for never.");
    add("dial-keepalive-timeout", DURATION, "20s", "How long a member may take to answer a ping.");
    add("permit-without-stream", BOOL, "false", "Ping members even when no call is open.");
    add("max-send-bytes", INT64, "1572864", "Largest request.").unit("bytes");
    add("max-recv-bytes", INT64, "2147483647", "Largest response.").unit("bytes");
    add("namespace", STRING, "", "Prefix that the proxy adds to the keys of requests, and removes from responses.");
    add("endpoints-auto-sync-interval", DURATION, "0s", "How often to ask members for their addresses; 0 for never.");
    add("advertise-client-url", STRING, "127.0.0.1:23790",
        "Address that clients get as the member list; empty to list the real members.");
    add("resolver-prefix", STRING, "", "Prefix of the keys under which proxies find each other.");
    add("resolver-ttl", INT64, "0", "TTL of the registration under --resolver-prefix, in seconds.").unit("seconds");
    group("Diagnosis");
    add("debug", BOOL, "false", "Log at the level debug.");
    add("enable-pprof", BOOL, "false", "Serve profiles of this process.");
    add("experimental-enable-grpc-logging", BOOL, "false", "Log each call, without its payload.");
    group("Experimental");
    add("experimental-leasing-prefix", STRING, "", "Without effect: this proxy caches no keys.").inert();
    add("experimental-serializable-ordering", BOOL, "false",
            "Never answer with an older revision than before: serializable reads become linearizable.");
  }

  private void server() {
    member();
    clustering();
    security();
    auth();
    profilingMonitoring();
    logging();
    distributedTracing();
    features();
    backup();
    unsafe();
    general();
    close();
    group = "";
    for (String name : IGNORED_NAMES) {
      add(name, IGNORED, "", "").yaml("");
    }
    for (RenamedFlags.Renamed old : RenamedFlags.ALL) {
      Flag replacement = Objects.requireNonNull(find(old.replacement()));
      Row row =
          old.gate() == null
              ? add(old.name(), replacement.type(), replacement.defaultText(), "").unit(replacement.unit())
              : add(old.name(), BOOL, "false", "");
      row.yaml(old.yamlKey());
    }
  }

  /// @return null when there is no such flag
  @Nullable Flag find(String name) {
    return byName.get(name);
  }

  /// All flags, hidden ones last.
  Collection<Flag> all() {
    return Collections.unmodifiableCollection(byName.values());
  }

  private void member() {
    group("Member");
    add("name", STRING, "default", "Name of this member, as in --initial-cluster.");
    add("data-dir", STRING, "", "Directory that holds all of this member's data.").shown("${name}.etcd");
    add("wal-dir", STRING, "",
        "Directory of the write-ahead log, for example on a separate disk.")
        .shown("<data-dir>/member/wal");
    add("snapshot-count", UINT64, "10000", "Applied entries after which a raft snapshot is made.");
    add("snapshot-catchup-entries", UINT64, "5000",
            "Entries kept in memory behind a snapshot, for followers that lag.");
    add("heartbeat-interval", UINT, "100", "Milliseconds between heartbeats of a leader.").unit("milliseconds");
    add("election-timeout", UINT, "1000",
            "Milliseconds without a leader after which an election starts; at least five heartbeats.")
        .unit("milliseconds");
    add("initial-election-tick-advance", BOOL, "true",
        "Shorten the first election timeout after a start, to elect a leader sooner.");
    add("listen-peer-urls", URLS, "http://localhost:2380", "Where to listen for other members.");
    add("listen-client-urls", URLS, "http://localhost:2379",
            "Where to listen for clients: gRPC, and HTTP unless --listen-client-http-urls is given.");
    add("listen-client-http-urls", URLS, "",
            "Where to listen for HTTP clients only; takes HTTP away from --listen-client-urls.");
    add("max-snapshots", UINT, "5", "Raft snapshot files to keep, 0 keeps all. Deprecated.");
    add("max-wals", UINT, "5", "Write-ahead log files to keep, 0 keeps all.");
    add("memory-mlock", BOOL, "false",
        "Lock the memory of the process, including database pages, so that it is not paged out.");
    add("quota-backend-bytes", INT64, "0",
            "Size of the database at which writes stop with an alarm; negative for no limit.")
        .unit("bytes").shown("0 (2 GiB)");
    add("compact-at-quota", BOOL, "false",
        "When the quota stops writes, compact the history that is older than five minutes, defragment, and clear"
            + "\nthe alarm. The same on all members.")
        .own();
    add("quota-file", STRING, "",
        "YAML file with limits of bytes and keys by prefix. It is reloaded when it changes. The same on all members.")
        .own();
    add("backend-bbolt-freelist-type", STRING, "map",
            "map or array. Without effect: free pages are tracked in one way, and the file is the same.")
        .words("map", "array").inert();
    add("backend-batch-interval", DURATION, "0s",
            "Longest wait before writes are committed to the database file.")
        .shown("100ms");
    add("backend-batch-limit", INT, "0",
        "Number of writes that triggers a commit to the database file.")
        .shown("10000");
    add("max-txn-ops", UINT, "128", "Largest number of operations in a transaction.");
    add("max-request-bytes", UINT, "1572864", "Largest request that is accepted.").unit("bytes");
    add("max-concurrent-streams", UINT32, "4294967295", "Streams a client may have open on one connection.");
    add("fair-admission", BOOL, "true", "Share the member fairly between clients, and delay those above their share.")
        .own();
    add("send-clients-away", STRING, "known",
        "Which streams end when the member cannot serve, so that their clients move to another member: none,"
            + "\nknown (those of client libraries that are known to resume them), or all.")
        .words("none", "known", "all").own();
    add("grpc-keepalive-min-time", DURATION, "5s", "Shortest time that a client must leave between two pings.");
    add("grpc-keepalive-interval", DURATION, "2h0m0s",
            "Time between two pings of the server on a quiet connection, 0 for none.");
    add("grpc-keepalive-timeout", DURATION, "20s", "Time to wait for the answer to a ping, 0 for no limit.");
    add("socket-reuse-port", BOOL, "false", "Listen with SO_REUSEPORT.").yaml("socket-options.reuse-port");
    add("socket-reuse-address", BOOL, "false", "Listen with SO_REUSEADDR, as is always done.")
        .yaml("socket-options.reuse-address");
    add("enable-grpc-gateway", BOOL, "true", "Serve the JSON gateway under /v3/.");
    add("raft-read-timeout", DURATION, "5s",
            "Read timeout of connections between members; at least 5s.")
        .yaml("");
    add("raft-write-timeout", DURATION, "5s",
            "Write timeout of connections between members; at least 5s.")
        .yaml("");
    add("feature-gates", GATES, "", "Feature gates to turn on or off, as a list of Name=true or Name=false.");
  }

  private void clustering() {
    group("Clustering");
    add("initial-advertise-peer-urls", URLS, "http://localhost:2380",
        "URLs at which the other members reach this member.");
    add("initial-cluster", STRING, "default=http://localhost:2380",
            "The members to bootstrap with, as name=url,name=url.");
    add("initial-cluster-state", CLUSTER_STATE, "new",
        "Use `new` to bootstrap a cluster, or `existing` to join one. Both are ignored once the member has data."
            + "\nOnly Kvorum has `auto`, which founds or joins as needed, also after the loss of the data directory.");
    add("initial-cluster-token", STRING, "etcd-cluster",
        "Text from which the cluster and member IDs are derived. Give each cluster its own token.");
    add("advertise-client-urls", URLS, "http://localhost:2379", "URLs at which clients reach this member.");
    add("discovery-token", STRING, "",
            "Discovery: token of the cluster to bootstrap.")
        .yaml("discovery-config.token");
    add("discovery-endpoints", LIST, "",
            "Discovery: gRPC endpoints of the discovery service.")
        .yaml("discovery-config.client.endpoints");
    add("discovery-dial-timeout", DURATION, "2s",
            "Discovery: time to connect.")
        .yaml("discovery-config.client.dial-timeout");
    add("discovery-request-timeout", DURATION, "5s",
            "Discovery: time for one request.")
        .yaml("discovery-config.client.request-timeout");
    add("discovery-keepalive-time", DURATION, "2s",
            "Discovery: time between pings.")
        .yaml("discovery-config.client.keepalive-time");
    add("discovery-keepalive-timeout", DURATION, "6s",
            "Discovery: time to wait for the answer to a ping.")
        .yaml("discovery-config.client.keepalive-timeout");
    add("discovery-insecure-transport", BOOL, "true",
            "Discovery: connect without TLS.")
        .yaml("discovery-config.client.secure.insecure-transport");
    add("discovery-insecure-skip-tls-verify", BOOL, "false",
            "Discovery: do not check the server's certificate. For tests.")
        .yaml("discovery-config.client.secure.insecure-skip-tls-verify");
    add("discovery-cert", STRING, "",
            "Discovery: file of the client certificate.")
        .yaml("discovery-config.client.secure.cert");
    add("discovery-key", STRING, "",
            "Discovery: file of the client key.")
        .yaml("discovery-config.client.secure.key");
    add("discovery-cacert", STRING, "",
            "Discovery: file of the certificate authorities to trust.")
        .yaml("discovery-config.client.secure.cacert");
    add("discovery-user", STRING, "",
            "Discovery: user, or user:password.")
        .yaml("discovery-config.client.auth.username");
    add("discovery-password", STRING, "",
            "Discovery: password of the user.")
        .yaml("discovery-config.client.auth.password");
    add("discovery-fallback", FALLBACK, "exit", "What to do when discovery fails. Only exit is supported.").yaml("");
    add("discovery-srv", STRING, "", "Domain whose DNS SRV records name the members to bootstrap with.");
    add("discovery-srv-name", STRING, "", "Suffix of the SRV service names to ask for.");
    add("strict-reconfig-check", BOOL, "true", "Refuse membership changes that would lose the quorum.");
    add("pre-vote", BOOL, "true", "Use Raft's pre-vote phase, so that a returning member does not depose the leader.");
    add("leader-priority", INT, "0",
            "Of the healthy voters that reach all members, the one with the highest priority leads. May be negative.")
        .own();
    add("auto-compaction-retention", STRING, "0",
            "History to keep: a duration, or a number of hours or revisions; 0 turns compaction off.");
    add("auto-compaction-mode", STRING, "periodic",
            "What the retention counts: periodic for time, revision for revisions.")
        .words("periodic", "revision");
    add("v2-deprecation", V2_DEPRECATION, "write-only",
        "Deprecation phase of the v2 store. Deprecated, without effect.");
  }

  private void security() {
    group("Security");
    add("cert-file", STRING, "",
            "Certificate of the client listeners.")
        .yaml("client-transport-security.cert-file");
    add("key-file", STRING, "", "Key of the client listeners.").yaml("client-transport-security.key-file");
    add("client-cert-file", STRING, "",
            "Certificate to show as a client, when it is not --cert-file.")
        .yaml("client-transport-security.client-cert-file");
    add("client-key-file", STRING, "",
            "Key to use as a client, when it is not --key-file.")
        .yaml("client-transport-security.client-key-file");
    add("client-cert-auth", BOOL, "false",
        "Require clients to present a certificate that --trusted-ca-file verifies.")
        .yaml("client-transport-security.client-cert-auth");
    add("client-crl-file", STRING, "", "Revocation list of client certificates.").yaml("");
    add("client-cert-allowed-hostname", SET, "",
        "A client certificate must have one of these host names.")
        .yaml("client-transport-security.allowed-hostname");
    add("trusted-ca-file", STRING, "",
            "Certificate authorities of client certificates.")
        .yaml("client-transport-security.trusted-ca-file");
    add("auto-tls", BOOL, "false",
        "Serve clients with a generated, self-signed certificate.")
        .yaml("client-transport-security.auto-tls");
    add("peer-cert-file", STRING, "",
            "Certificate of the peer listeners.")
        .yaml("peer-transport-security.cert-file");
    add("peer-key-file", STRING, "", "Key of the peer listeners.").yaml("peer-transport-security.key-file");
    add("peer-client-cert-file", STRING, "",
            "Certificate to show to other members, when it is not --peer-cert-file.")
        .yaml("peer-transport-security.client-cert-file");
    add("peer-client-key-file", STRING, "",
            "Key to use towards other members, when it is not --peer-key-file.")
        .yaml("peer-transport-security.client-key-file");
    add("peer-client-cert-auth", BOOL, "false",
        "Require other members to present a certificate that --peer-trusted-ca-file verifies.")
        .yaml("peer-transport-security.client-cert-auth");
    add("peer-trusted-ca-file", STRING, "",
            "Certificate authorities of the other members.")
        .yaml("peer-transport-security.trusted-ca-file");
    add("peer-auto-tls", BOOL, "false",
        "Serve other members with a generated, self-signed certificate.")
        .yaml("peer-transport-security.auto-tls");
    add("self-signed-cert-validity", UINT, "1", "Years for which a self-signed certificate is valid.").unit("years");
    add("peer-crl-file", STRING, "", "Revocation list of peer certificates.").yaml("");
    add("peer-cert-allowed-cn", SET, "",
        "A peer certificate must have one of these common names.")
        .yaml("peer-transport-security.allowed-cn");
    add("peer-cert-allowed-hostname", SET, "",
        "A peer certificate must have one of these host names.")
        .yaml("peer-transport-security.allowed-hostname");
    add("peer-skip-client-san-verification", BOOL, "false",
            "Do not check the addresses in peer certificates.")
        .yaml("peer-transport-security.skip-client-san-verification");
    add("cipher-suites", LIST, "", "TLS cipher suites, by their Go names.");
    add("cors", ORIGINS, "*", "Origins that browsers may call from; * for all.");
    add("host-whitelist", SET, "*", "Host names under which plain HTTP is answered; * for all.");
    add("tls-min-version", STRING, "TLS1.2", "Lowest TLS version: TLS1.2 or TLS1.3.")
        .words("TLS1.2", "TLS1.3");
    add("tls-max-version", STRING, "", "Highest TLS version: TLS1.2, TLS1.3, or empty for the newest.")
        .words("TLS1.2", "TLS1.3");
  }

  private void auth() {
    group("Auth");
    add("auth-token", STRING, "simple",
            "Kind of tokens, and its options: simple, or jwt,sign-method=...,pub-key=...");
    add("bcrypt-cost", UINT, "10", "Cost factor of bcrypt for password hashes, 4 to 31.");
    add("auth-token-ttl", UINT, "300", "Seconds after which an unused simple token expires.").unit("seconds");
    add("auth-identity-file", STRING, "",
        "YAML file that maps the URIs of certificates and the tokens of outside issuers to users. It is reloaded"
            + "\nwhen it changes. The same on all members.")
        .own();
  }

  private void profilingMonitoring() {
    group("Profiling and monitoring");
    add("enable-ui", BOOL, "false",
            "Serve the web console under /ui/, and refuse pages of other origins unless --cors is set to allow them.")
        .own();
    add("enable-pprof", BOOL, "false",
            "Serve flight recordings, thread dumps and heap histograms under /debug/pprof/, and the log's level.");
    add("metrics", STRING, "basic",
        "Detail of the metrics: basic, or extensive to add a latency histogram for each RPC.")
        .words("basic", "extensive");
    add("listen-metrics-urls", URLS, "", "Where else to serve /metrics and the health checks.");
  }

  private void logging() {
    group("Logging");
    add("logger", STRING, "zap", "The logger. Only zap is supported.").words("zap");
    add("log-outputs", SET, "default", "Where to log: default, stderr, stdout, systemd/journal or paths.");
    add("log-level", STRING, "info",
        "Lowest level to log: debug, info, warn, error, panic or fatal.")
        .words("debug", "info", "warn", "error", "panic", "fatal");
    add("log-format", STRING, "json", "Format of the log: json or console.").words("json", "console");
    add("enable-log-rotation", BOOL, "false", "Rotate the log; needs a single path in --log-outputs.");
    add("log-rotation-config-json", STRING, LOG_ROTATION,
            "How to rotate: megabytes, days and files to keep (0 keeps all), local time in names, gzip.");
    add("audit-log-path", STRING, "",
        "File that gets a line of JSON for each change, log-in and refused request; empty for none.")
        .own();
    add("audit-log-rotation-config-json", STRING, LOG_ROTATION,
        "How to rotate the audit log, as --log-rotation-config-json does it for the log.")
        .own();
    add("warning-unary-request-duration", DURATION, "300ms", "Requests that take longer are logged as warnings.");
  }

  private void distributedTracing() {
    group("Distributed tracing");
    add("enable-distributed-tracing", BOOL, "false", "Send traces to a collector.");
    add("distributed-tracing-address", STRING, "localhost:4317", "Address of the collector.");
    add("distributed-tracing-service-name", STRING, "etcd",
            "Name of the service in traces; the same on all members.");
    add("distributed-tracing-instance-id", STRING, "",
            "Name of this instance in traces; different on each member.");
    add("distributed-tracing-sampling-rate", INT, "0", "Traces to start per million requests.");
  }

  private void features() {
    group("Features");
    add("corrupt-check-time", DURATION, "0s",
        "Time between the leader's comparisons of the whole history, which each member must read; 0 for none.");
    add("compact-hash-check-time", DURATION, "1m0s",
        "Time between the comparisons of the feature gate CompactHashCheck.");
    add("compaction-batch-limit", INT, "0", "Revisions examined in one step of a compaction.").shown("10000");
    add("compaction-sleep-interval", DURATION, "0s", "Least pause between steps of a compaction.");
    add("watch-progress-notify-interval", DURATION, "0s",
        "Time between progress notifications on an idle watch; at least 100ms.")
        .shown("10m");
    add("warning-apply-duration", DURATION, "100ms", "Requests that take longer to apply are logged as warnings.");
    add("bootstrap-defrag-threshold-megabytes", UINT, "0",
            "Defragment before serving if that frees at least this much, 0 for never.")
        .unit("megabytes");
    add("warm-up-timeout", DURATION_WITH_DAYS, "1ms", "Without effect: a member needs no warm-up.").inert().own();
    add("max-learners", INT, "1", "Largest number of learners in the cluster. The same on all members.");
    add("read-replica", BOOL, "false",
        "Join as a permanent learner that serves the whole client API. Includes --self-heal. All members need"
            + "\na --max-learners of at least the number of read replicas plus one.")
        .own();
    add("downgrade-check-time", DURATION, "5s", "Without effect: the leader asks for all versions every 4s anyway.")
        .inert();
    healing();
  }

  private void healing() {
    group("Damage and self-healing");
    add("self-heal", BOOL, "false",
        "Replace lost or damaged data from the other members, defragment, clear NOSPACE, and give leadership away"
            + "\nif the disk is slow. Includes --initial-cluster-state=auto.")
        .own();
    add("self-heal-max-set-aside", UINT32, "5",
        "With this many directories in <data-dir>/set-aside, a damaged member waits for an operator. The"
            + "\nmember never deletes these directories.")
        .needs("self-heal").own();
    add("self-heal-backoff", DURATION_WITH_DAYS, "30s",
        "Least time between two replacements of damaged data. It doubles with each directory that is set aside.")
        .needs("self-heal").own();
    add("self-heal-defrag-percent", UINT32, "50",
        "Percentage of free space in the database file at which it is defragmented, 1 to 100.")
        .needs("self-heal").own();
    add("self-heal-defrag-min-bytes", SIZE, "67108864",
        "Defragment only if the database file also has this many free bytes.")
        .needs("self-heal").own();
    add("cluster-commands", BOOL, "false",
        "Allow `etcdctl cluster restore`, `recover` and `switchover`. With authentication, they need the root role.")
        .needs("self-heal").own();
    add("db-checksums", BOOL, "true", "Keep checksums of the database in a file beside it, and verify them.").own();
    add("scrub-bytes-per-second", SIZE, "4194304", "Rate at which files are verified in the background, 0 for never.")
        .own();
    add("hash-compare-interval", DURATION_WITH_DAYS, "1m0s",
        "Time between comparisons of this member's keys with those of the others, 0 for never.")
        .own();
  }

  private void backup() {
    group("Continuous backup");
    add("backup-url", STRING, "",
        "Where the cluster keeps snapshots and its log: file:///PATH or s3://BUCKET/PREFIX. The same on all members.")
        .own();
    add("backup-key-file", STRING, "", "File with the keys that encrypt the backup; empty for no encryption.")
        .needs("backup-url").own();
    add("backup-auto-restore", BOOL, "false",
        "Restore the backup when all members are empty. Needs --self-heal or --initial-cluster-state=auto.")
        .needs("backup-url").own();
    add("backup-interval", DURATION_WITH_DAYS, "2s",
        "Time between two uploads of the log, 10ms to 1h.")
        .needs("backup-url").own();
    add("backup-snapshot-interval", DURATION_WITH_DAYS, "6h0m0s", "Time between two full snapshots.")
        .needs("backup-url").own();
    add("backup-retention", DURATION_WITH_DAYS, "168h0m0s",
        "How far back the backup reaches. With 0, only --backup-retention-count applies.")
        .needs("backup-url").own();
    add("backup-retention-count", UINT32, "3", "Snapshots that are kept with their log, whatever their age.")
        .needs("backup-url").own();
    add("backup-buffer-bytes", SIZE, "67108864", "Memory for log entries while the store is slow or unavailable.")
        .needs("backup-url").own();
  }

  private void unsafe() {
    group("Unsafe");
    add("force-new-cluster", BOOL, "false",
        "Remove all other members and keep the data. Unsafe. If the previous start also had this flag, it is"
            + "\nignored while a quorum answers.");
    add("unsafe-no-fsync", BOOL, "false",
            "Never wait for the disk. Unsafe: a crash loses acknowledged writes.");
  }

  private void general() {
    group("General");
    add("config-file", STRING, "",
            "Configuration file, YAML or JSON; every other flag and variable is then ignored."
                + "\nA duration without a unit counts nanoseconds there.")
        .yaml("");
    add("print-config", BOOL, "false",
            "Print every setting with its value and where that comes from, as a configuration file, and exit.")
        .yaml("").own();
    add("version", BOOL, "false", "Print the version and exit.").yaml("");
  }

  private void group(String title) {
    close();
    group = title;
  }

  private Row add(String name, FlagType type, String defaultText, String help) {
    close();
    Row row = new Row(name, type, defaultText, help);
    open = row;
    return row;
  }

  private void close() {
    Row row = open;
    if (row != null) {
      byName.put(row.name, row.flag(group));
      open = null;
    }
  }

  /// A flag while its line of the table is being read.
  private static final class Row {
    private final String name;
    private final FlagType type;
    private final String defaultText;
    private final String help;
    private String yamlKey;
    private String unit = "";
    private List<String> words = List.of();
    private String shownDefault;
    private boolean inert;
    private boolean own;
    private String needs = "";

    Row(String name, FlagType type, String defaultText, String help) {
      this.name = name;
      this.type = type;
      this.defaultText = defaultText;
      this.help = help;
      this.yamlKey = name;
      this.shownDefault = defaultText;
    }

    Row yaml(String key) {
      yamlKey = key;
      return this;
    }

    Row shown(String value) {
      shownDefault = value;
      return this;
    }

    /// What a number counts.
    Row unit(String counted) {
      unit = counted;
      return this;
    }

    Row words(String... allowed) {
      words = List.of(allowed);
      return this;
    }

    Row inert() {
      inert = true;
      return this;
    }

    Row own() {
      own = true;
      return this;
    }

    Row needs(String flag) {
      needs = flag;
      return this;
    }

    Flag flag(String group) {
      return new Flag(name, yamlKey, type, unit, words, defaultText, shownDefault, group, help, inert, own, needs);
    }
  }
}

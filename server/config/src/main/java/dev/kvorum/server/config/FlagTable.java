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
/// text all read this table, in this order.
///
/// A flag marked inert is read and checked, but what it asks for is built by a later release; the start says so in
/// the log. Take the mark away together with building the function.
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
    add("listen-addr", STRING, "127.0.0.1:23790", "Where to listen.");
    add("endpoints", LIST, "127.0.0.1:2379", "Client addresses of the cluster's members.");
    add("discovery-srv", STRING, "", "DNS domain whose SRV records name the members, instead of --endpoints.");
    add("discovery-srv-name", STRING, "", "Ending of the service's name in those records.");
    add("insecure-discovery", BOOL, "false",
            "Take what the DNS says. Otherwise each member found must show a certificate for the domain.");
    add("trusted-ca-file", STRING, "", "Authorities that may vouch for members found in the DNS.");
    add("retry-delay", DURATION, "1m0s", "How long a member that could not be reached is left alone.");
  }

  private void proxy() {
    group("Clients");
    add("listen-addr", STRING, "127.0.0.1:23790", "Where to listen.");
    add("metrics-addr", STRING, "", "Another URL at which to serve /metrics and /health.");
    add("data-dir", STRING, "default.proxy", "Directory for certificates made by --auto-tls.");
    add("cert-file", STRING, "", "Certificate to show to clients.");
    add("key-file", STRING, "", "Key of that certificate.");
    add("trusted-ca-file", STRING, "", "Authorities that must vouch for clients.");
    add("client-crl-file", STRING, "", "List of revoked certificates of clients.");
    add("auto-tls", BOOL, "false", "Make a certificate to show to clients.");
    add("self-signed-cert-validity", UINT, "1", "Years for which such a certificate is good.").unit("years");
    add("listen-cipher-suites", LIST, "", "Cipher suites to speak with clients; empty for the JDK's choice.");
    add("tls-min-version", STRING, "TLS1.2", "Oldest version of TLS to speak with clients.");
    add("tls-max-version", STRING, "", "Newest version of TLS to speak with clients; empty for the newest there is.");
    add("grpc-keepalive-min-time", DURATION, "5s", "Clients that ping more often are sent away.");
    add("grpc-keepalive-interval", DURATION, "2h0m0s", "How often silent clients are pinged.");
    add("grpc-keepalive-timeout", DURATION, "20s", "How long a client may take to answer a ping.");
    add("max-concurrent-streams", UINT32, "4294967295", "Streams a client may have open at once.");
    group("Cluster");
    add("endpoints", LIST, "127.0.0.1:2379", "Client addresses of the cluster's members.");
    add("discovery-srv", STRING, "", "DNS domain whose SRV records name the members, instead of --endpoints.");
    add("discovery-srv-name", STRING, "", "Ending of the service's name in those records.");
    add("insecure-discovery", BOOL, "false", "Take what the DNS says.");
    add("cacert", STRING, "", "Authorities that must vouch for members.");
    add("cert", STRING, "", "Certificate to show to members.");
    add("key", STRING, "", "Key of that certificate.");
    add("insecure-skip-tls-verify", BOOL, "false", "Do not look at members' certificates. For tests only.");
    add("dial-keepalive-time", DURATION, "0s", "How often silent members are pinged; 0 for never.");
    add("dial-keepalive-timeout", DURATION, "20s", "How long a member may take to answer a ping.");
    add("permit-without-stream", BOOL, "false", "Ping members also while nothing is asked.");
    add("max-send-bytes", INT64, "1572864", "Largest request.").unit("bytes");
    add("max-recv-bytes", INT64, "2147483647", "Largest answer.").unit("bytes");
    add("namespace", STRING, "", "Prefix of all keys that clients see, and do not see on them.");
    add("endpoints-auto-sync-interval", DURATION, "0s", "How often to ask members for their addresses.");
    add("advertise-client-url", STRING, "127.0.0.1:23790",
            "Address that clients are told who ask for the members; empty to tell them of these.");
    add("resolver-prefix", STRING, "", "Prefix of the keys under which proxies find each other.");
    add("resolver-ttl", INT64, "0", "How long they stay registered without a sign of life.").unit("seconds");
    group("Diagnosis");
    add("debug", BOOL, "false", "Log more.");
    add("enable-pprof", BOOL, "false", "Serve profiles of this process.");
    add("experimental-enable-grpc-logging", BOOL, "false", "Log each call, without what it carries.");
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
    add("name", STRING, "default", "Name of this member, for people and for bootstrapping.");
    add("data-dir", STRING, "", "Directory that holds all of this member's data.").shown("${name}.etcd");
    add("wal-dir", STRING, "",
            "Directory of the write-ahead log, when it shall live on a disk of its own.")
        .shown("<data-dir>/member/wal");
    add("snapshot-count", UINT64, "10000", "Applied entries after which a raft snapshot is made.");
    add("snapshot-catchup-entries", UINT64, "5000",
            "Entries kept in memory behind a snapshot, for followers that lag.");
    add("heartbeat-interval", UINT, "100", "Milliseconds between heartbeats of a leader.").unit("milliseconds");
    add("election-timeout", UINT, "1000",
            "Milliseconds without a leader after which an election starts; at least five heartbeats.")
        .unit("milliseconds");
    add("initial-election-tick-advance", BOOL, "true",
            "Start with the election clock nearly run down, to elect faster after a start.");
    add("listen-peer-urls", URLS, "http://localhost:2380", "Where to listen for other members.");
    add("listen-client-urls", URLS, "http://localhost:2379",
            "Where to listen for clients: gRPC, and HTTP unless --listen-client-http-urls is given.");
    add("listen-client-http-urls", URLS, "",
            "Where to listen for HTTP clients only; takes HTTP away from --listen-client-urls.");
    add("max-snapshots", UINT, "5", "Raft snapshot files to keep, 0 keeps all. Deprecated.");
    add("max-wals", UINT, "5", "Write-ahead log files to keep, 0 keeps all.");
    add("memory-mlock", BOOL, "false",
            "Keep what the process has read into memory there, pages of the database included.");
    add("quota-backend-bytes", INT64, "0",
            "Size of the database at which writes stop with an alarm; negative for no limit.")
        .unit("bytes").shown("0 (2 GiB)");
    add("compact-at-quota", BOOL, "false",
        "When the quota stops writes, compact the history that is older than five minutes, defragment, and clear"
            + "\nthe alarm. The same on all members.");
    add("quota-file", STRING, "",
        "YAML file with limits of bytes and keys by prefix. It is reloaded when it changes. The same on all members.");
    add("backend-bbolt-freelist-type", STRING, "map",
            "map or array. Without effect: free pages are tracked in one way, and the file is the same.")
        .words("map", "array").inert();
    add("backend-batch-interval", DURATION, "0s",
            "Longest wait before writes are committed to the database file.")
        .shown("100ms");
    add("backend-batch-limit", INT, "0",
            "Writes after which they are committed to the database file.")
        .shown("10000");
    add("max-txn-ops", UINT, "128", "Operations a transaction may hold.");
    add("max-request-bytes", UINT, "1572864", "Largest request that is accepted.").unit("bytes");
    add("max-concurrent-streams", UINT32, "4294967295", "Streams a client may have open on one connection.");
    add("fair-admission", BOOL, "true", "Share the member fairly between clients, and delay those above their share.");
    add("send-clients-away", STRING, "known",
            "Whose streams end when the member cannot serve: none, the clients known to resume them, or all.")
        .words("none", "known", "all");
    add("grpc-keepalive-min-time", DURATION, "5s", "Shortest time between two pings of a client.");
    add("grpc-keepalive-interval", DURATION, "2h0m0s",
            "Time between two pings of the server on a quiet connection, 0 for none.");
    add("grpc-keepalive-timeout", DURATION, "20s", "Time to wait for the answer to a ping, 0 for ever.");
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
    add("feature-gates", GATES, "", "Features to turn on or off, as Name=true|false,...");
  }

  private void clustering() {
    group("Clustering");
    add("initial-advertise-peer-urls", URLS, "http://localhost:2380", "Peer URLs told to the other members.");
    add("initial-cluster", STRING, "default=http://localhost:2380",
            "The members to bootstrap with, as name=url,name=url.");
    add("initial-cluster-state", CLUSTER_STATE, "new",
            "new to bootstrap a cluster, existing to join one; these have no meaning once there is data."
                + "\nauto to found or join as needed, also after the loss of the data directory.");
    add("initial-cluster-token", STRING, "etcd-cluster",
            "Salt of cluster and member ids, so that two clusters never mix.");
    add("advertise-client-urls", URLS, "http://localhost:2379", "Client URLs told to clients.");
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
    add("discovery-fallback", FALLBACK, "exit", "What to do when discovery fails; only exit is left.").yaml("");
    add("discovery-srv", STRING, "", "Domain whose DNS SRV records name the members to bootstrap with.");
    add("discovery-srv-name", STRING, "", "Suffix of the SRV service names to ask for.");
    add("strict-reconfig-check", BOOL, "true", "Refuse membership changes that would lose the quorum.");
    add("pre-vote", BOOL, "true",
            "Ask before an election whether it could be won, so that a returning member does not disturb.");
    add("leader-priority", INT, "0",
            "Of the healthy voters that reach all members, the one with the highest priority leads. May be negative.");
    add("auto-compaction-retention", STRING, "0",
            "History to keep: a duration, or a number of hours or revisions; 0 turns compaction off.");
    add("auto-compaction-mode", STRING, "periodic",
            "What the retention counts: periodic for time, revision for revisions.")
        .words("periodic", "revision");
    add("v2-deprecation", V2_DEPRECATION, "write-only", "Phase of the v2 store's end. Deprecated, without effect.");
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
            "Ask clients for certificates.")
        .yaml("client-transport-security.client-cert-auth");
    add("client-crl-file", STRING, "", "Revocation list of client certificates.").yaml("");
    add("client-cert-allowed-hostname", SET, "",
            "Host names of which client certificates must carry one.")
        .yaml("client-transport-security.allowed-hostname");
    add("trusted-ca-file", STRING, "",
            "Certificate authorities of client certificates.")
        .yaml("client-transport-security.trusted-ca-file");
    add("auto-tls", BOOL, "false",
            "Serve clients with a certificate of our own making.")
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
            "Ask other members for certificates.")
        .yaml("peer-transport-security.client-cert-auth");
    add("peer-trusted-ca-file", STRING, "",
            "Certificate authorities of the other members.")
        .yaml("peer-transport-security.trusted-ca-file");
    add("peer-auto-tls", BOOL, "false",
            "Serve other members with a certificate of our own making.")
        .yaml("peer-transport-security.auto-tls");
    add("self-signed-cert-validity", UINT, "1", "Years that certificates of our own making are valid.")
        .unit("years");
    add("peer-crl-file", STRING, "", "Revocation list of peer certificates.").yaml("");
    add("peer-cert-allowed-cn", SET, "",
            "Common names of which peer certificates must carry one.")
        .yaml("peer-transport-security.allowed-cn");
    add("peer-cert-allowed-hostname", SET, "",
            "Host names of which peer certificates must carry one.")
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
    add("bcrypt-cost", UINT, "10", "Work that hashing one password takes, 4 to 31.");
    add("auth-token-ttl", UINT, "300", "Seconds that a simple token lives without use.")
        .unit("seconds");
  }

  private void profilingMonitoring() {
    group("Profiling and monitoring");
    add("enable-ui", BOOL, "false",
            "Serve the web console under /ui/, and refuse pages of other origins unless --cors is set to allow them.");
    add("enable-pprof", BOOL, "false",
            "Serve flight recordings, thread dumps and heap histograms under /debug/pprof/, and the log's level.");
    add("metrics", STRING, "basic", "basic, or extensive to add the latency histograms of each RPC.")
        .words("basic", "extensive");
    add("listen-metrics-urls", URLS, "", "Where else to serve /metrics and the health checks.");
  }

  private void logging() {
    group("Logging");
    add("logger", STRING, "zap", "Shape of the log; only zap is left.").words("zap");
    add("log-outputs", SET, "default", "Where to log: default, stderr, stdout, systemd/journal or paths.");
    add("log-level", STRING, "info", "Least important lines to log: debug, info, warn, error, panic or fatal.")
        .words("debug", "info", "warn", "error", "panic", "fatal");
    add("log-format", STRING, "json", "json or console.").words("json", "console");
    add("enable-log-rotation", BOOL, "false", "Rotate the log; needs a single path in --log-outputs.");
    add("log-rotation-config-json", STRING, LOG_ROTATION,
            "How to rotate: megabytes, days and files to keep (0 keeps all), local time in names, gzip.");
    add("audit-log-path", STRING, "",
        "File that gets a line of JSON for each change, log-in and refused request; empty for none.");
    add("audit-log-rotation-config-json", STRING, LOG_ROTATION,
        "How to rotate the audit log, as --log-rotation-config-json does it for the log.");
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
    add("corrupt-check-time", DURATION, "0s", "Time between comparisons of the members' data, 0 for none.");
    add("compact-hash-check-time", DURATION, "1m0s", "Time between comparisons of the members' compacted data.");
    add("compaction-batch-limit", INT, "0", "Revisions examined in one step of a compaction.").shown("10000");
    add("compaction-sleep-interval", DURATION, "0s", "Pause between steps of a compaction.").shown("10ms");
    add("watch-progress-notify-interval", DURATION, "0s",
            "Time between progress notices on a quiet watch; at least 100ms.")
        .shown("10m");
    add("warning-apply-duration", DURATION, "100ms", "Applying that takes longer is logged as a warning.");
    add("bootstrap-defrag-threshold-megabytes", UINT, "0",
            "Defragment before serving if that frees at least this much, 0 for never.")
        .unit("megabytes");
    add("warm-up-timeout", DURATION_WITH_DAYS, "1ms", "Without effect: a member needs no warm-up.").inert();
    add("max-learners", INT, "1", "Learners that a cluster may have. The same on all members.");
    add("read-replica", BOOL, "false",
        "Join as a permanent learner that serves the whole client API. Includes --self-heal. All members need"
            + "\na --max-learners of at least the number of read replicas plus one.");
    add("downgrade-check-time", DURATION, "5s", "Without effect: the leader asks for all versions every 4s anyway.")
        .inert();
    healing();
  }

  private void healing() {
    group("Damage and self-healing");
    add("self-heal", BOOL, "false",
        "Replace lost or damaged data from the other members, defragment, clear NOSPACE, and give leadership away"
            + "\nif the disk is slow. Includes --initial-cluster-state=auto.");
    add("self-heal-max-set-aside", UINT32, "5",
        "Directories in <data-dir>/set-aside at which a damaged member waits for an operator. None is ever deleted.")
        .needs("self-heal");
    add("self-heal-backoff", DURATION_WITH_DAYS, "30s",
        "Least time between two replacements of damaged data. It doubles with each directory that is set aside.")
        .needs("self-heal");
    add("self-heal-defrag-percent", UINT32, "50", "Free share of the database file at which it is defragmented.")
        .needs("self-heal");
    add("self-heal-defrag-min-bytes", SIZE, "67108864", "Free bytes that a defragmentation needs, too.")
        .needs("self-heal");
    add("cluster-commands", BOOL, "false",
        "Allow `etcdctl cluster restore`, `recover` and `switchover`. With authentication, they need the root role.")
        .needs("self-heal");
    add("db-checksums", BOOL, "true", "Keep checksums of the database in a file beside it, and verify them.");
    add("scrub-bytes-per-second", SIZE, "4194304", "Rate at which files are verified in the background, 0 for never.");
    add("hash-compare-interval", DURATION_WITH_DAYS, "1m0s",
        "Time between comparisons with the other members, 0 for never.");
  }

  private void backup() {
    group("Continuous backup");
    add("backup-url", STRING, "",
        "Where the cluster keeps snapshots and its log: file:///PATH or s3://BUCKET/PREFIX. The same on all members.");
    add("backup-key-file", STRING, "", "File with the keys that encrypt the backup; empty for no encryption.")
        .needs("backup-url");
    add("backup-auto-restore", BOOL, "false", "Restore the backup when all members are empty. Needs --self-heal.")
        .needs("backup-url");
    add("backup-interval", DURATION_WITH_DAYS, "2s", "Time between two uploads of the log.")
        .needs("backup-url");
    add("backup-snapshot-interval", DURATION_WITH_DAYS, "6h0m0s", "Time between two full snapshots.")
        .needs("backup-url");
    add("backup-retention", DURATION_WITH_DAYS, "168h0m0s",
        "How far back the backup reaches; 0 to keep by count alone.")
        .needs("backup-url");
    add("backup-retention-count", UINT32, "3", "Snapshots that are kept with their log, whatever their age.")
        .needs("backup-url");
    add("backup-buffer-bytes", SIZE, "67108864", "Memory for log entries while the store is slow or unavailable.")
        .needs("backup-url");
  }

  private void unsafe() {
    group("Unsafe");
    add("force-new-cluster", BOOL, "false",
            "Forget all other members and keep the data. Unsafe. If the previous start had it, too, it is ignored "
                + "while a quorum answers.");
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
        .yaml("");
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

    Row needs(String flag) {
      needs = flag;
      return this;
    }

    Flag flag(String group) {
      return new Flag(name, yamlKey, type, unit, words, defaultText, shownDefault, group, help, inert, needs);
    }
  }
}

package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Permission;
import dev.kvorum.client.Settings;
import dev.kvorum.client.Subscription;
import dev.kvorum.client.WatchRequest;
import dev.kvorum.rig.ChildProcess;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.LongTier;
import dev.kvorum.testing.Ports;
import dev.kvorum.testing.Repository;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/// jetcd and the Java client log in with a SPIFFE certificate, and with the tokens of a real kube-apiserver.
@LongTier
@Timeout(600)
class WorkloadIdentityTest {
  private static final ByteSequence KEY = ByteSequence.from("key", StandardCharsets.UTF_8);

  @TempDir Path directory;

  private final int apiPort = Ports.reserve();
  private final String api = "https://127.0.0.1:" + apiPort;

  private String shell(String script) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-ec", script).directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as(output).isZero();
    return output.strip();
  }

  @BeforeEach
  void writeFiles() throws Exception {
    shell(
        """
        issue() { name=$1; shift; openssl req -x509 -newkey rsa:2048 -nodes -keyout $name.key -out $name.crt "$@"; }
        leaf() { issue "$@" -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE; }
        issue ca -subj /CN=ca
        leaf server -subj /CN=server -addext subjectAltName=IP:127.0.0.1
        leaf workload -subj / -addext subjectAltName=critical,URI:spiffe://example.org/orders
        echo admin,admin,admin,system:masters >accounts; echo admin >admin
        """);
    Files.writeString(
        directory.resolve("identities.yaml"),
        """
        certificates: [{name: "spiffe://example.org/orders", user: app}]
        issuers:
          - issuer: %s
            audience: etcd
            keys-url: %<s/openid/v1/jwks
            keys-ca-file: ca.crt
            keys-token-file: admin
            subjects: [{name: "system:serviceaccount:default:orders", user: app}]
        """.formatted(api));
  }

  private Node member(String... flags) throws IOException {
    Node member = Node.alone(Program.underTest(), Files.createDirectory(directory.resolve("member")), flags);
    member.addFlags("--auth-identity-file=" + directory.resolve("identities.yaml"));
    return member;
  }

  private static void addUsers(Etcd client) {
    client.users().add("root", "secret");
    client.users().grantRole("root", "root");
    client.users().addRole("app");
    client.users().grant("app", new Permission(Permission.Access.READ_AND_WRITE, KeyRange.all()));
    client.users().addWithoutPassword("app");
    client.users().grantRole("app", "app");
    client.users().enableAuth();
  }

  @Test
  void aCertificateWithoutACommonNameIsEnough() throws Exception {
    Path authority = directory.resolve("ca.crt");
    Path certificate = directory.resolve("workload.crt");
    Path key = directory.resolve("workload.key");
    try (Node member =
        member(
            "--cert-file=" + directory.resolve("server.crt"), "--key-file=" + directory.resolve("server.key"),
            "--trusted-ca-file=" + authority, "--client-cert-auth")) {
      String url = "https://127.0.0.1:" + member.addClientTlsPort().port();
      member.serve();
      try (Etcd own = Etcd.connect(Settings.of(url).caCertificate(authority).clientCertificate(certificate, key));
          Client jetcd =
              Client.builder()
                  .endpoints(url)
                  .sslContext(
                      tls -> tls.trustManager(authority.toFile()).keyManager(certificate.toFile(), key.toFile()))
                  .build()) {
        addUsers(own);
        own.keys().put("key", "value");
        assertThat(jetcd.getKVClient().get(KEY).get().getCount()).isOne();
        assertThatThrownBy(() -> own.users().list()).hasMessageContaining("permission denied");
      }
    }
  }

  /// Starts an API server with a new signing key, and writes a token of it as the kubelet does.
  private ChildProcess issueWithNewKey(Node store) throws Exception {
    shell("openssl genrsa -out signing.key 2048");
    Path installed = Repository.root().resolve("build/kubernetes/bin/kube-apiserver");
    String line =
        ("--etcd-servers=%s --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port=%d"
                + " --endpoint-reconciler-type=none --service-cluster-ip-range=10.96.0.0/24"
                + " --service-account-issuer=%s --token-auth-file=%s/accounts --tls-cert-file=%<s/server.crt"
                + " --tls-private-key-file=%<s/server.key --service-account-key-file=%<s/signing.key"
                + " --service-account-signing-key-file=%<s/signing.key")
            .formatted(store.clientUrl(), apiPort, api, directory);
    List<String> words = new ArrayList<>(List.of(line.split(" ")));
    words.addFirst(Files.exists(installed) ? installed.toString() : "kube-apiserver");
    ChildProcess server = new ChildProcess("kube-apiserver", directory.resolve("api.log"));
    server.launch(words, Map.of());
    String request =
        """
        post() { curl -sf --noproxy '*' --cacert ca.crt -H 'Authorization: Bearer admin' --json "$2" \\
          %s/api/v1/namespaces/default/serviceaccounts$1; }
        post '' '{"metadata": {"name": "orders"}}' >/dev/null || true
        post /orders/token '{"spec": {"audiences": ["etcd"]}}' | sed -n 's/.*"token": *"\\([^"]*\\)".*/\\1/p' >new
        if [ -s new ]; then mv new token; echo issued; fi
        """.formatted(api);
    try {
      Await.slowly("a token", () -> shell(request).equals("issued"));
    } catch (RuntimeException e) {
      server.close();
      throw e;
    }
    return server;
  }

  @Test
  void aWatchAndALeaseOutlastNewKeysOfKubernetes() throws Exception {
    try (Node store = Node.alone(Program.underTest(), Files.createDirectory(directory.resolve("store"))).serve();
        Node member = member().serve();
        ChildProcess first = issueWithNewKey(store);
        Etcd root = Etcd.connect(Settings.of(member.clientUrl()).user("root", "secret"));
        Etcd own = Etcd.connect(Settings.of(member.clientUrl()).tokenFile(directory.resolve("token")))) {
      addUsers(root);
      Lease lease = own.leases().keep(Duration.ofSeconds(20));
      BlockingQueue<Long> revisions = new LinkedBlockingQueue<>();
      Subscription watch = own.watch(WatchRequest.of("key"), Runnable::run, seen -> revisions.add(seen.revision()));
      assertThat(putWithJetcd(member)).isEqualTo(revisions.take());

      first.kill();
      try (ChildProcess _ = issueWithNewKey(store)) {
        assertThat(putWithJetcd(member)).isEqualTo(revisions.take());
        Await.slowly("the end of the old session", () -> watch.disconnections() > 0);
        assertThat(putWithJetcd(member)).isEqualTo(revisions.take());
        Await.slowly("a renewal", () -> root.leases().state(lease.id()).left().toSeconds() >= 19);
        assertThat(lease.hold()).isEqualTo(Lease.Hold.SURE);
      }
    }
  }

  /// @return the revision
  private long putWithJetcd(Node member) throws Exception {
    ByteSequence token = ByteSequence.from(shell("cat token"), StandardCharsets.UTF_8);
    ByteSequence user = ByteSequence.from("app", StandardCharsets.UTF_8);
    try (Client jetcd = Client.builder().endpoints(member.clientUrl()).user(user).password(token).build()) {
      return jetcd.getKVClient().put(KEY, KEY).get().getHeader().getRevision();
    }
  }
}

package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class EffectiveSettingsTest {
  @TempDir Path directory;

  private static StartRequest.Refused print(Map<String, String> environment, String... words) {
    List<String> all = new ArrayList<>(List.of("--print-config"));
    all.addAll(List.of(words));
    return (StartRequest.Refused) Arguments.read("etcd", all, environment, () -> "");
  }

  private static ServerConfig config(String... words) {
    return ((StartRequest.Serve) Arguments.read("etcd", List.of(words), Map.of(), () -> "")).config();
  }

  @Test
  void everyValueSaysWhereItComesFrom() throws IOException {
    assertThat(print(Map.of("ETCD_MAX_WALS", "3"), "--name=m0", "--raft-read-timeout=7s").line().lines())
        .contains(
            "name: m0  # flag",
            "max-wals: 3  # variable ETCD_MAX_WALS",
            "# data-dir: m0.etcd  # default",
            "# wal-dir: \"<data-dir>/member/wal\"  # default",
            "# backend-batch-interval: 100000000  # 100ms, default",
            "# --raft-read-timeout=7s  # has no key, flag");
    Path file = Files.writeString(directory.resolve("a.yaml"), "name: m0\nwatch-progress-notify-interval: 1m\n");
    assertThat(print(Map.of(), "--config-file=" + file).line().lines())
        .contains("watch-progress-notify-interval: 60000000000  # 1m0s, file, line 2");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "--name=m0 --max-txn-ops=7",
        "--name=yes --data-dir=0x10 --initial-cluster-token=~",
        "--name=a\"b\\c:\u0001\u007f\u2028' --initial-cluster-token=:#{}",
        "--listen-client-urls=http://127.0.0.1:1,http://[::1]:2 --advertise-client-urls=http://a:1 --cors=http://a:1",
        "--peer-cert-allowed-cn=b,a --host-whitelist=x,y --log-outputs=stderr,stdout --cipher-suites=",
        "--feature-gates=AllAlpha=true --snapshot-count=18446744073709551615 --grpc-keepalive-min-time=1h0.5s",
        "--cert-file=c --key-file=k --client-cert-auth --peer-auto-tls --socket-reuse-port --discovery-dial-timeout=1s",
      })
  void theTextIsAConfigurationFileThatSaysTheSame(String line) throws IOException {
    String[] words = line.split(" ");
    Path file = Files.writeString(directory.resolve("a.yaml"), print(Map.of(), words).line());
    assertThat(config("--config-file=" + file)).isEqualTo(config(words));
  }

  @Test
  void passwordsAreNeverShown() {
    StartRequest.Refused printed =
        print(Map.of("ETCD_ROOT_PASSWORD", "geheim"), "--discovery-password=geheim", "--discovery-user=bob:geheim");
    assertThat(printed.toString()).doesNotContain("geheim").contains("bob:(hidden)");
    StartRequest.Serve served =
        (StartRequest.Serve)
            Arguments.read(
                "etcd",
                List.of("--discovery-user", "bob:geheim"),
                Map.of("ETCD_DISCOVERY_PASSWORD", "geheim"),
                () -> "");
    assertThat(served.notes().toString()).doesNotContain("geheim");
    assertThat(served.config().discovery().password()).isEqualTo("geheim");
  }

  @Test
  void whatIsWrongIsRefusedAsAtAStart() {
    assertThat(print(Map.of(), "--heartbeat-interval=0").exitCode()).isEqualTo(1);
  }
}

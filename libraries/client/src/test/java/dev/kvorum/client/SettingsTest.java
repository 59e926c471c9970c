package dev.kvorum.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.client.rpc.ClusterSettings;
import java.nio.file.Path;
import java.time.Duration;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

class SettingsTest {
  private static final Settings BASE = Settings.of("127.0.0.1:1");
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Path CA = Path.of("ca");

  @Test
  void bothSetsOfNamesGiveTheSameSettings() {
    Path certificate = Path.of("certificate");
    Path key = Path.of("key");
    assertThat(BASE.user("u", "p").timeout(SECOND).caCertificate(CA).clientCertificate(certificate, key))
        .isEqualTo(BASE.as("u", "p").within(SECOND).trusting(CA).showing(certificate, key));
    assertThat(BASE.discoverMembers()).isEqualTo(BASE.learningMembers());
  }

  @Test
  void anEndlessTimeoutFitsIntoNanoseconds() {
    assertThat(BASE.timeout(Duration.ofSeconds(Long.MAX_VALUE)).timeout()).hasDays(3_650);
  }

  @Test
  void theKeepAliveTimeIsAboveTheMinimumOfEtcd() {
    ClusterSettings used = ClientOptions.defaults().keepAlive(SECOND, SECOND).namespace("a").applyTo(BASE.cluster());
    assertThat(used.keepAliveTime()).hasSeconds(10);
    assertThat(used.keepAliveTimeout()).hasSeconds(1);
  }

  @Test
  void unusableSettingsAreRefusedAtOnce() throws Exception {
    SSLContext context = SSLContext.getDefault();
    assertThatThrownBy(() -> BASE.sslContext(context).caCertificate(CA)).hasMessageContaining("cannot be combined");
    assertThatThrownBy(() -> BASE.caCertificate(CA).sslContext(context)).hasMessageContaining("cannot be combined");
    assertThatThrownBy(() -> BASE.sslContext(SSLContext.getInstance("TLS"))).hasMessageContaining("not initialized");
    assertThatThrownBy(() -> BASE.timeout(Duration.ZERO)).hasMessageContaining("must be positive");
    assertThatThrownBy(() -> ClientOptions.defaults().keepAlive(SECOND.negated(), SECOND))
        .hasMessageContaining("must not be negative");
  }
}

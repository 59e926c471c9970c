package dev.kvorum.spring;

import static dev.kvorum.spring.TestApplication.restrictTo;
import static dev.kvorum.spring.TestApplication.start;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdTest;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.health.contributor.HealthIndicator;

@Timeout(60)
class HealthTest {
  @Test
  @EtcdTest(members = 2, flags = "--bcrypt-cost=4")
  void aUserWithoutPermissionsSeesWhetherThereIsAQuorum(EtcdCluster cluster, Etcd etcd) {
    restrictTo(etcd, "other/");
    try (var app = start(cluster, "etcd.user=app", "etcd.password=s3cret", "etcd.health.timeout=30s")) {
      assertThat(status(app)).isEqualTo("UP");
    }
    try (var app =
        start(cluster, "etcd.user=app", "etcd.password=s3cret", "etcd.timeout=1h", "etcd.health.timeout=200ms")) {
      assertThat(app.bean(Etcd.class).keys().get("other/a")).isEmpty();
      cluster.members().getLast().kill();
      assertThat(status(app)).isEqualTo("DOWN");
    }
  }

  @Test
  @EtcdTest(flags = "--bcrypt-cost=4")
  void aMissingOrWrongLoginIsDown(EtcdCluster cluster, Etcd etcd) {
    restrictTo(etcd, "other/");
    try (var anonymous = start(cluster);
        var wrong = start(cluster, "etcd.user=app", "etcd.password=wrong")) {
      assertThat(status(anonymous)).isEqualTo("DOWN");
      assertThat(status(wrong)).isEqualTo("DOWN");
    }
  }

  private static String status(TestApplication app) {
    return Objects.requireNonNull(app.bean(HealthIndicator.class).health()).getStatus().getCode();
  }
}

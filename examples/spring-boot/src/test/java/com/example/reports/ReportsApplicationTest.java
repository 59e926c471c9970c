package com.example.reports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.Mutex;
import dev.kvorum.spring.EmbeddedEtcd;
import dev.kvorum.spring.EtcdLockRegistry;
import dev.kvorum.spring.LiveProperties;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@EmbeddedEtcd(keys = "config/reports/report/title=Sales")
class ReportsApplicationTest {
  @Autowired Etcd etcd;

  @Test
  void theReportFollowsValidChanges(@Autowired LiveProperties<ReportProperties> properties) {
    assertThat(report()).isEqualTo("Sales: 10 rows");

    etcd.keys().put("config/reports/report/rows", "25");
    await().until(() -> report().equals("Sales: 25 rows"));

    etcd.keys().put("config/reports/report/rows", "-1");
    await().until(() -> properties.failure().isPresent());
    assertThat(properties.get().rows()).isEqualTo(25);
  }

  @Test
  void theLockExcludesOtherClients(@Autowired EtcdLockRegistry locks) throws Exception {
    Mutex other = new Mutex(etcd, "locks/report");
    locks.executeLocked("report", () -> assertThat(other.tryAcquire(Duration.ZERO)).isEmpty());
    other.tryAcquire(Duration.ofSeconds(30)).orElseThrow().close();
  }

  @Test
  void etcdIsHealthy(@Autowired HealthIndicator etcdHealthIndicator) {
    assertThat(etcdHealthIndicator.health().getStatus().getCode()).isEqualTo("UP");
  }

  private String report() {
    return etcd.keys().get("reports/latest").orElseThrow().text();
  }
}

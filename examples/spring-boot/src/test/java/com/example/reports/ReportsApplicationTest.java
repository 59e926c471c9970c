package com.example.reports;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.kvorum.client.Etcd;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.recipes.Mutex;
import dev.kvorum.spring.EtcdLockRegistry;
import dev.kvorum.spring.LiveProperties;
import java.time.Duration;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.annotation.DirtiesContext;

@EtcdTest(perClass = true)
@SpringBootTest
@DirtiesContext // closes the application before the cluster
class ReportsApplicationTest {
  @BeforeAll
  static void prepareEtcd(EtcdMember member, Etcd etcd) {
    etcd.keys().put("config/reports/report/title", "Sales");
    System.setProperty("etcd.endpoints", member.endpoint().toString());
  }

  @AfterAll
  static void clearEndpoints() {
    System.clearProperty("etcd.endpoints");
  }

  @Test
  void theReportFollowsValidChanges(Etcd etcd, @Autowired LiveProperties<ReportProperties> properties) {
    assertThat(report(etcd)).isEqualTo("Sales: 10 rows");

    etcd.keys().put("config/reports/report/rows", "25");
    await().until(() -> report(etcd).equals("Sales: 25 rows"));

    etcd.keys().put("config/reports/report/rows", "-1");
    await().until(() -> properties.failure().isPresent());
    assertThat(properties.get().rows()).isEqualTo(25);
  }

  @Test
  void theLockExcludesOtherClients(Etcd etcd, @Autowired EtcdLockRegistry locks) throws Exception {
    Mutex other = new Mutex(etcd, "locks/report");
    locks.executeLocked("report", () -> assertThat(other.tryAcquire(Duration.ZERO)).isEmpty());
    other.tryAcquire(Duration.ofSeconds(30)).orElseThrow().close();
  }

  @Test
  void etcdIsHealthy(@Autowired HealthIndicator etcdHealthIndicator) {
    assertThat(etcdHealthIndicator.health().getStatus().getCode()).isEqualTo("UP");
  }

  private static String report(Etcd etcd) {
    return etcd.keys().get("reports/latest").orElseThrow().text();
  }
}

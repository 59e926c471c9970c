package com.example.coordination;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.recipes.Mutex;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EtcdTest(perClass = true)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "needs SIGTERM")
class ProgramsTest {
  @Test
  void anInstanceIsDiscoveredUntilItStops(EtcdMember member, Etcd etcd) throws Exception {
    try (Program client = new Program(member, "discover");
        Program instance = new Program(member, "register", "127.0.0.1:8081")) {
      instance.expect("registered 127.0.0.1:8081");
      client.expect("[127.0.0.1:8081]");

      instance.stop();
      assertEquals(0, etcd.keys().get(KeyRange.prefix("services/")).count());
      client.expect("[]");
    }
  }

  @Test
  void theConfigurationFollowsItsKeysAndReportsABadValue(EtcdMember member, Etcd etcd) throws Exception {
    try (Program config = new Program(member, "config")) {
      config.expect("Limits[connections=10, readOnly=false]");
      etcd.keys().put("config/orders/connections", "many");
      config.expect("config/orders/connections");
      etcd.keys().put("config/orders/connections", "50");
      config.expect("Limits[connections=50, readOnly=false]");
    }
  }

  @Test
  void theLockIsHeldUntilTheProgramStops(EtcdMember member, Etcd etcd) throws Exception {
    Mutex mutex = new Mutex(etcd, "locks/report");
    try (Program holder = new Program(member, "lock", "a")) {
      holder.expect("a has the lock, written: true");
      assertTrue(mutex.tryAcquire(Duration.ZERO).isEmpty());

      holder.stop();
      mutex.tryAcquire(Duration.ZERO).orElseThrow().close();
    }
  }

  @Test
  void aLeaderCampaignsAgainAfterALossAndResignsWhenItStops(EtcdMember member, Etcd etcd) throws Exception {
    try (Program leader = new Program(member, "leader", "a")) {
      leader.expect("a leads");
      etcd.keys().delete(KeyRange.prefix("leaders/"));
      leader.expect("a leads");

      leader.stop();
      assertEquals(0, etcd.keys().get(KeyRange.prefix("leaders/")).count());
    }
  }
}

package dev.kvorum.spring;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

/// Ends the [LockRegistryLeaderInitiator] beans of an application that has locks in etcd. Their `stop()` only
/// interrupts the thread that then unlocks and publishes the `OnRevokedEvent`, and waits for neither.
final class LockLeaderShutdown {
  private static final long WAIT_SECONDS = 5;

  private LockLeaderShutdown() {}

  static void run(ConfigurableApplicationContext context) {
    ShutdownStep.beans(context, LockRegistry.class)
        .filter(locks -> locks instanceof EtcdLockRegistry || locks instanceof EtcdLockAutoConfiguration.Plain)
        .forEach(
            locks -> ShutdownStep.beans(context, LockRegistryLeaderInitiator.class).forEach(each -> stop(each, locks)));
  }

  private static void stop(LockRegistryLeaderInitiator initiator, LockRegistry<?> locks) {
    String role = initiator.getContext().getRole();
    if (role == null || role.isEmpty()) {
      return;
    }
    EtcdLock lock = (EtcdLock) locks.obtain(role);
    Thread leader = lock.inUse().map(entry -> entry.holder).orElse(null);
    initiator.stop();
    lock.inUse().ifPresent(entry -> entry.unused().completeOnTimeout(null, WAIT_SECONDS, TimeUnit.SECONDS).join());
    join(leader);
  }

  private static void join(@Nullable Thread thread) {
    try {
      if (thread != null) {
        TimeUnit.SECONDS.timedJoin(thread, WAIT_SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}

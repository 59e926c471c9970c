package dev.kvorum.recipes;

import dev.kvorum.client.Condition;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Keys;
import dev.kvorum.client.Permission;
import dev.kvorum.client.Txn;
import dev.kvorum.client.Users;
import dev.kvorum.embed.EmbeddedMember;
import dev.kvorum.embed.Kvorum;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Timeout;

/// One member with a manual clock, and a client for the recipe under test.
@Timeout(60)
abstract class RecipeFixture {
  final Kvorum cluster = Kvorum.builder().manualClock().flag("bcrypt-cost", "4").start();
  final EmbeddedMember member = cluster.members().getFirst();
  final Etcd etcd = cluster.newClient();
  /// Of another client, as an operator has one.
  final Keys keys = cluster.client().keys();

  @AfterEach
  void closeCluster() {
    cluster.close();
  }

  /// Returns when all background work that needs no time is done.
  void settle() {
    advance(0);
  }

  void advance(int seconds) {
    cluster.clock().advance(Duration.ofSeconds(seconds));
  }

  /// Runs `work` on another thread, until it has ended or waits.
  <T> Future<T> start(Callable<T> work) {
    FutureTask<T> task = new FutureTask<>(work);
    etcd.scheduler().run(task);
    settle();
    return task;
  }

  /// Blocks a listener or a task in a way that the clock knows of.
  void blockUntil(CompletableFuture<?> end) {
    while (!end.isDone()) {
      try {
        etcd.scheduler().pause(Long.MAX_VALUE, end);
      } catch (InterruptedException e) {
        // as code that ignores interrupts
      }
    }
  }

  /// Enables authentication, and returns a client that may read the prefixes. Each prefix is also the name of a role.
  Etcd restrictTo(String... prefixes) {
    Users users = cluster.client().users();
    users.add("root", "secret");
    users.grantRole("root", "root");
    users.add("app", "secret");
    for (String prefix : prefixes) {
      users.addRole(prefix);
      users.grant(prefix, new Permission(Permission.Access.READ, KeyRange.prefix(prefix)));
      users.grantRole("app", prefix);
    }
    users.enableAuth();
    return cluster.newClient("app", "secret");
  }

  List<Long> leases() {
    return cluster.client().leases().list();
  }

  void revokeAllLeases() {
    leases().forEach(cluster.client().leases()::revoke);
    settle();
  }

  boolean holds(Condition guard) {
    return keys.run(Txn.when(guard)).succeeded();
  }
}

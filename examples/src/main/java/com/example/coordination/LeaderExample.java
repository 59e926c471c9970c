package com.example.coordination;

import dev.kvorum.client.Etcd;
import dev.kvorum.recipes.LeaderSelector;
import dev.kvorum.recipes.LeaderTask;

/// Of all processes that run this example, one leads at a time.
final class LeaderExample {
  private LeaderExample() {}

  static void run(Etcd etcd, String name) throws InterruptedException {
    System.out.println(name + " is a candidate");
    LeaderTask task = leadership -> {
      System.out.println(name + " leads, token: " + leadership.fencingToken());
      Thread.sleep(Long.MAX_VALUE); // do the leader's work here; a loss interrupts this thread
    };
    try (var selector = LeaderSelector.start(etcd, "leaders/scheduler", name, task)) {
      Thread.sleep(Long.MAX_VALUE); // the rest of the application
    }
  }
}

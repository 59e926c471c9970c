package dev.kvorum.embed.scheduling;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class ClientTasksTest {
  @Test
  void aWaitThatTimesOutLeavesNoCallback() {
    ClientTasks tasks = new ClientTasks(() -> {});
    CompletableFuture<Void> never = new CompletableFuture<>();
    tasks.execute(
        Runnable::run, () -> assertThatThrownBy(() -> tasks.await(never, 1)).isInstanceOf(TimeoutException.class));
    assertThat(never.getNumberOfDependents()).isZero();
  }
}

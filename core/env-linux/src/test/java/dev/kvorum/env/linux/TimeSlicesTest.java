package dev.kvorum.env.linux;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

@EnabledOnOs(value = OS.LINUX, disabledReason = "needs the system calls of Linux")
class TimeSlicesTest {
  private static <T> T onThread(String name, Callable<T> work) throws Exception {
    FutureTask<T> task = new FutureTask<>(work);
    Thread.ofPlatform().name(name).start(task);
    return task.get();
  }

  /// Kernels before 6.12 report no slice, and a system call filter leaves it as it is.
  @Test
  void onlyTheChosenThreadAndItsChildrenGetAShortSlice() throws Exception {
    long usual = TimeSlices.ownNanos();
    long expected = SystemCallFilter.MAY_KILL ? usual : Math.min(usual, TimeSlices.SHORT_NANOS);
    List<Long> slices =
        onThread(
            "chosen",
            () -> {
              TimeSlices.shorten("chosen"::equals);
              return List.of(TimeSlices.ownNanos(), onThread("child", TimeSlices::ownNanos));
            });
    assertThat(slices).containsExactly(expected, expected);
    assertThat(TimeSlices.ownNanos()).isEqualTo(usual);
  }
}

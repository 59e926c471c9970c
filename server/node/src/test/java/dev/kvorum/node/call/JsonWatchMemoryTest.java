package dev.kvorum.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.Protection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class JsonWatchMemoryTest {
  private final MemoryBudget memory = new MemoryBudget(16 << 20);
  private final JsonWatchMemory shared = new JsonWatchMemory(memory);
  private final List<String> granted = new ArrayList<>();
  /// Two of them fit.
  private final int responseBytes = (int) (memory.plan().connectionBytesMax() / 6);

  private JsonWatchMemory.Claim claim(String name, boolean fits) {
    JsonWatchMemory.Claim claim = shared.new Claim(() -> granted.add(name));
    assertThat(claim.takeOrAwait(responseBytes)).as(name).isEqualTo(fits);
    return claim;
  }

  @Test
  void responsesCountAsConnectionsUntilTheyAreRead() {
    JsonWatchMemory.Claim only = claim("only", true);

    assertThat(memory.connectionBytes()).isGreaterThan(responseBytes);
    assertThat(only.delaysOthers()).isFalse();
    only.release();
    assertThat(List.of(memory.connectionBytes(), memory.usedBytes(), memory.actions(Protection.WATCH_WAIT)))
        .containsOnly(0L);
  }

  @Test
  void onlyLargeResponsesWaitAndOnlyAsManyHoldersMustLeaveAsAreNeeded() {
    JsonWatchMemory.Claim first = claim("first", true);
    JsonWatchMemory.Claim second = claim("second", true);
    JsonWatchMemory.Claim leaving = claim("leaving", false);
    JsonWatchMemory.Claim waiting = claim("waiting", false);

    assertThat(shared.new Claim(() -> {}).takeOrAwait(1_000)).isTrue();
    leaving.release();
    assertThat(first.delaysOthers()).isTrue();
    first.release();

    assertThat(granted).containsExactly("waiting");
    assertThat(waiting.takeOrAwait(responseBytes)).isTrue();
    assertThat(second.delaysOthers()).isFalse();
  }
}

package dev.kvorum.server.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.member.request.MemoryBudget;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// Several connections of one loop. All of them together have room for two large requests, and each for one.
class SenderTest {
  private static final int LARGE_BYTES = 60_000;

  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final MemoryBudget memory = new MemoryBudget(1 << 20);
  private final List<String> resumed = new ArrayList<>();

  SenderTest() {
    channel.freezeTime();
    new ClientMemory(memory).add(channel);
  }

  private Sender newSender() {
    return new Sender(channel, isNarrow -> {});
  }

  private Sender.Permit ask(Sender sender, String name, int bytes) {
    Sender.Request request =
        new Sender.Request() {
          @Override
          public void resume() {
            resumed.add(name);
          }

          @Override
          public void refuse() {
            throw new AssertionError(name + " was refused");
          }
        };
    return sender.ask(request, bytes);
  }

  private void nextPeriod() {
    channel.advanceTimeBy(SenderRound.PERIOD_NANOS, TimeUnit.NANOSECONDS);
    channel.runPendingTasks();
  }

  @Test
  void connectionsTakeTurns() {
    Sender busy = newSender();
    Sender.Permit first = ask(busy, "first", LARGE_BYTES);
    ask(busy, "second of the busy one", LARGE_BYTES);
    Sender.Permit other = ask(newSender(), "other", LARGE_BYTES);
    assertThat(other.isWaiting()).isFalse();
    assertThat(ask(newSender(), "third connection", LARGE_BYTES).isWaiting()).isTrue();
    assertThat(ask(newSender(), "small", 5_000).isWaiting()).isFalse();

    first.close();
    assertThat(resumed).containsExactly("third connection");
    other.close();
    assertThat(resumed).containsExactly("third connection", "second of the busy one");
  }

  @Test
  void requestsThatAreAnnouncedAndNotSentDelayOtherConnectionsOnlyBriefly() {
    Sender stalled = newSender();
    ask(stalled, "stalled", LARGE_BYTES);
    ask(stalled, "behind the stalled one", LARGE_BYTES);
    ask(newSender(), "stalled too", LARGE_BYTES);
    ask(newSender(), "other", LARGE_BYTES);
    nextPeriod();
    assertThat(resumed).isEmpty();

    nextPeriod();
    assertThat(resumed).containsExactly("other");
  }

  @Test
  void aRequestThatFitsAfterMemoryWasFreedElsewhereDoesNotBlockTheRound() {
    Sender sender = newSender();
    memory.force(300_000);
    ask(sender, "slow", 40_000);
    assertThat(ask(sender, "next", 40_000).isWaiting()).isTrue();
    nextPeriod();
    nextPeriod();
    memory.give(300_000);

    ask(sender, "last", 40_000);
    ask(newSender(), "other", 40_000);
    nextPeriod();

    assertThat(resumed).containsExactly("next", "other");
  }

  @Test
  void aRequestThatIsLargerThanTheRoomOfAllGetsItsTurn() {
    Sender.Permit first = ask(newSender(), "first", LARGE_BYTES);
    ask(newSender(), "huge", 300_000);
    ask(newSender(), "later", LARGE_BYTES);
    first.close();

    assertThat(resumed).containsExactly("huge");
  }
}

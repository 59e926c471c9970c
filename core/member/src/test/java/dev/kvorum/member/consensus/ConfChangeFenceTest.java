package dev.kvorum.member.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.raft.HardState;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.Ready;
import dev.kvorum.raft.Snapshot;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ConfChangeFenceTest {
  private final List<Message> carriedOut = new ArrayList<>();

  private static Entry change(long index) {
    return new Entry(EntryType.CONF_CHANGE, 1, index, Bytes.EMPTY);
  }

  private static Message.StorageAppend append(long commit, Entry... entries) {
    return new Message.StorageAppend(
        Message.APPEND_THREAD, 1, List.of(entries), new HardState(1, 1, commit), Snapshot.EMPTY, List.of());
  }

  private static Ready ready(Message.StorageAppend append) {
    return new Ready(
        null, append.hardState(), List.of(), append.entries(), Snapshot.EMPTY, List.of(), List.of(append), true);
  }

  private static Message heartbeat(long commit) {
    return new Message.Heartbeat(2, 1, 1, commit, Bytes.EMPTY);
  }

  @Test
  void whatFollowsFromACommittedChangeWaitsUntilTheLogSaysSo() {
    ConfChangeFence fence = new ConfChangeFence(List.of(), carriedOut::add);
    assertThat(fence.closesWith(ready(append(4, Entry.normal(1, 5, Bytes.EMPTY), change(6))))).isFalse();
    assertThat(fence.closesWith(ready(append(5)))).isFalse();
    fence.pass(heartbeat(5));
    assertThat(carriedOut).hasSize(1);

    Message.StorageAppend decides = append(6);
    assertThat(fence.closesWith(ready(decides))).isTrue();
    fence.await(decides);
    fence.pass(heartbeat(6));
    fence.durable(List.of(append(5)));
    fence.pass(heartbeat(7));
    assertThat(carriedOut).hasSize(1);
    fence.durable(List.of(append(5), decides));
    assertThat(carriedOut).containsExactly(heartbeat(5), heartbeat(6), heartbeat(7));
    assertThat(fence.closesWith(ready(append(8)))).isFalse();
  }

  @Test
  void aChangeInTheLogFromBeforeTheStartCounts() {
    ConfChangeFence fence = new ConfChangeFence(List.of(change(5)), carriedOut::add);
    assertThat(fence.closesWith(ready(append(5)))).isTrue();
  }

  @Test
  void aChangeThatWasOverwrittenDoesNot() {
    ConfChangeFence fence = new ConfChangeFence(List.of(change(5)), carriedOut::add);
    assertThat(fence.closesWith(ready(append(4, Entry.normal(2, 5, Bytes.EMPTY))))).isFalse();
    assertThat(fence.closesWith(ready(append(5)))).isFalse();
  }
}

package dev.kvorum.member.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.raft.HardState;
import dev.kvorum.raft.Message;
import dev.kvorum.raft.Snapshot;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepeatedAcksTest {
  private static final Message.StorageAppend NEW_COMMIT_INDEX = append(new HardState(2, 0, 7));
  private static final Message.StorageAppend NO_CHANGE = append(HardState.EMPTY);

  private final RepeatedAcks acks = new RepeatedAcks();

  @Test
  void theAnswerToANewCommitIndexIsOmittedButTheAnswerToAProbeIsNot() {
    assertThat(acks.isNeedless(ack(2, 7, false), NEW_COMMIT_INDEX)).isFalse();
    assertThat(acks.isNeedless(ack(2, 7, false), NEW_COMMIT_INDEX)).isTrue();
    assertThat(acks.isNeedless(ack(2, 7, false), NO_CHANGE)).isFalse();
  }

  @Test
  void anAnswerThatDiffersFromTheLastOneIsSent() {
    Message rejection = ack(3, 8, true);
    List<Message> answers =
        List.of(ack(2, 7, false), ack(2, 8, false), ack(3, 8, false), rejection, rejection, ack(3, 8, false));
    for (Message answer : answers) {
      assertThat(acks.isNeedless(answer, NEW_COMMIT_INDEX)).as("%s", answer).isFalse();
    }
  }

  private static Message ack(long term, long index, boolean reject) {
    return new Message.AppendResponse(1, 2, term, index, reject, 0, 0);
  }

  private static Message.StorageAppend append(HardState state) {
    return new Message.StorageAppend(Message.APPEND_THREAD, 2, List.of(), state, Snapshot.EMPTY, List.of());
  }
}

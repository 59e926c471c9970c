package dev.kvorum.raft;

import dev.kvorum.env.GoQuote;
import dev.kvorum.env.NativeText;
import java.util.List;

/// The fragments log lines are made of, as etcd raft writes them.
final class Texts {
  private Texts() {}

  static String hex(long id) {
    return Long.toHexString(id);
  }

  /// `[index: 4, term: 1]`
  static String position(long index, long term) {
    return "[index: " + index + ", term: " + term + "]";
  }

  /// `[logterm: 1, index: 4]`
  static String lastEntry(long term, long index) {
    return "[logterm: " + term + ", index: " + index + "]";
  }

  /// A conf change as its protobuf text: `transition:… changes:{type:… node_id:3} context:"…"`.
  static String describe(ConfChange.V2 change) {
    StringBuilder text = new StringBuilder("transition:ConfChangeTransition");
    text.append(
        switch (change.transition()) {
          case AUTO -> "Auto";
          case JOINT_IMPLICIT -> "JointImplicit";
          case JOINT_EXPLICIT -> "JointExplicit";
        });
    for (ConfChange.Single single : change.changes()) {
      text.append(" changes:{type:ConfChange");
      text.append(
          switch (single.type()) {
            case ADD_NODE -> "AddNode";
            case REMOVE_NODE -> "RemoveNode";
            case UPDATE_NODE -> "UpdateNode";
            case ADD_LEARNER_NODE -> "AddLearnerNode";
          });
      text.append(" node_id:").append(Long.toUnsignedString(single.nodeId())).append('}');
    }
    if (!change.context().isEmpty()) {
      text.append(" context:").append(quote(change.context().array()));
    }
    return text.toString();
  }

  /// A configuration as its protobuf text: `voters:1 voters:2 learners:3 auto_leave:false`.
  static String describe(ConfState state) {
    StringBuilder text = new StringBuilder();
    append(text, "voters:", state.voters());
    append(text, "learners:", state.learners());
    append(text, "voters_outgoing:", state.votersOutgoing());
    append(text, "learners_next:", state.learnersNext());
    return text.append("auto_leave:").append(state.autoLeave()).toString();
  }

  private static void append(StringBuilder text, String field, List<Long> ids) {
    for (long id : ids) {
      text.append(field).append(Long.toUnsignedString(id)).append(' ');
    }
  }

  /// A Go string literal (`%q`) of bytes, which are taken as UTF-8 where they are.
  static String quote(byte[] bytes) {
    return GoQuote.of(NativeText.decode(bytes));
  }
}

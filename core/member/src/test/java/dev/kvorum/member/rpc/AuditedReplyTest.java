package dev.kvorum.member.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.host.AuditListener;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AuditedReplyTest implements AuditListener {
  private final List<String> lines = new ArrayList<>();

  @Override
  public void granted(Asked asked, @Nullable Encoded answer) {
    lines.add("granted");
  }

  @Override
  public void refused(Asked asked, EtcdException why) {
    lines.add("refused");
  }

  @Test
  void aWriteThatHasTakenEffectIsGrantedEvenIfItsResponseFails() {
    List<EtcdException> statuses = new ArrayList<>();
    Reply<Encoded> reply =
        new AuditedReply(this, new Asked("KV/Txn", "", Caller.LOCAL), Reply.of(answer -> {}, statuses::add));

    reply.refuse(Reply.APPLIED);

    assertThat(lines).containsExactly("granted");
    assertThat(statuses).containsExactly(Reply.APPLIED);
  }
}

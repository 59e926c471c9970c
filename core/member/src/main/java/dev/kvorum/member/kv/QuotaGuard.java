package dev.kvorum.member.kv;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.ByteSize;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.state.Quota;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.backend.BackendSize;
import dev.kvorum.state.request.Request;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The backend quota as a writer meets it first. Requests that make nothing grow always pass, so that space can be
/// won back. Any thread.
public record QuotaGuard(Quota quota, StateMachine machine, long memberId) {
  private static final Logger LOG = LoggerFactory.getLogger(QuotaGuard.class);

  public boolean admits(Request request) {
    return quota.admits(request, machine.backend().size());
  }

  /// Something was not admitted: tells the log and the cluster that this member has no space, then runs `then`, whether
  /// or not the alarm could be raised.
  public void raiseAlarm(Proposals proposals, Runnable then) {
    BackendSize size = machine.backend().size();
    LOG.atWarn()
        .addKeyValue("quota-size-bytes", quota.bytesMax())
        .addKeyValue("quota-size", ByteSize.text(quota.bytesMax()))
        .addKeyValue("db-size-bytes", size.bytes())
        .addKeyValue("db-size-in-use-bytes", size.liveBytes())
        .addKeyValue("error", refusal().text())
        .log("message exceeded backend quota; raising alarm");
    proposals.propose(
        Login.MEMBER,
        new Request.Alarm(Request.Alarm.Action.ACTIVATE, memberId, AlarmType.NOSPACE),
        outcome -> then.run(),
        why -> then.run());
  }

  public static EtcdException refusal() {
    return EtcdException.of(EtcdError.NO_SPACE);
  }
}

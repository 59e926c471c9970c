package dev.kvorum.member.apply;

import dev.kvorum.state.StateMachine;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.backend.BackendSize;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.state.schema.Version;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The newest applied state, as immutable values that the apply loop publishes. Any thread may read it.
public final class AppliedState {
  private final StateMachine machine;
  private final long memberId;
  private volatile MembershipView membership;
  private volatile List<AlarmMember> alarms;

  public AppliedState(StateMachine machine, long memberId) {
    this.machine = machine;
    this.memberId = memberId;
    this.membership = machine.membership().view();
    this.alarms = machine.alarms().get(AlarmType.NONE);
  }

  // ---- Apply loop ----

  public void publish(MembershipView members) {
    membership = members;
  }

  public void publishAlarms() {
    alarms = machine.alarms().get(AlarmType.NONE);
  }

  // ---- Any thread ----

  /// The newest view of the keys. The caller must close it.
  public KvView view() {
    return machine.view();
  }

  public long currentRevision() {
    try (KvView view = view()) {
      return view.currentRevision();
    }
  }

  public boolean hasLeases() {
    return leaseCount() > 0;
  }

  public int leaseCount() {
    return machine.leases().count();
  }

  /// See [dev.kvorum.state.lease.Leases#roughKeyCount].
  public long roughKeyCountOfLease(long id) {
    return machine.leases().roughKeyCount(id);
  }

  public BackendSize backendSize() {
    return machine.backend().size();
  }

  public MembershipView membership() {
    return membership;
  }

  public List<AlarmMember> alarms() {
    return alarms;
  }

  /// Users and roles, published before the keys that are written under them.
  public AuthView rights() {
    return machine.auth().view();
  }

  /// Whether this member does not vote yet.
  public boolean isLearner() {
    var self = membership.member(memberId);
    return self != null && self.isLearner();
  }

  /// Whether the cluster has removed this member for good.
  public boolean isRemoved() {
    return membership.isRemoved(memberId);
  }

  /// Null until the cluster has decided.
  public @Nullable Version clusterVersion() {
    return membership.clusterVersion();
  }
}

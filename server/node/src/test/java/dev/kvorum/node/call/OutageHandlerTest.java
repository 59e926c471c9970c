package dev.kvorum.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.host.Outage;
import dev.kvorum.member.host.ServingStatus;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.rpc.Rpc;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class OutageHandlerTest {
  private static final String OBSERVE = "v3electionpb.Election/Observe";
  private static final String RENEWALS = "etcdserverpb.Lease/LeaseKeepAlive";
  private static final String SNAPSHOT = "etcdserverpb.Maintenance/Snapshot";
  private static final String DRAIN = "drain connection";

  private final CallServices services = ScriptedCall.services(() -> true);
  private final HealthService health = new HealthService();
  private ServingStatus status = ServingStatus.SERVING;
  private final OutageHandler handler =
      new OutageHandler(() -> status, health, services.streams(), new EtcdMetrics().registry());

  private void become(@Nullable Outage outage, boolean sendsClientsAway) {
    status = new ServingStatus(outage, sendsClientsAway);
    handler.update();
  }

  private List<String> open(String method) {
    return open(method, (_, _, _) -> {});
  }

  private List<String> open(String method, Rpc.StreamHandler<byte[]> serve) {
    ScriptedCall call = new ScriptedCall();
    Endpoint<byte[]> endpoint =
        new Endpoint<>(new RpcMethod(method, RpcMethod.Type.SERVER_STREAM), bytes -> bytes, services);
    ScriptedCall.ask(new ServerStreamCall<>(call, endpoint, serve));
    return call.events;
  }

  private static String closed(Outage outage) {
    return "close UNAVAILABLE " + outage.refusal().text();
  }

  @Test
  void endlessStreamsEndOnceAndCanComeBack() {
    List<String> before = open(OBSERVE);
    List<String> renewals = open(RENEWALS);
    List<String> backup = open(SNAPSHOT);

    become(Outage.NO_LEADER, true);
    List<String> early = open(OBSERVE);
    become(Outage.NO_LEADER, false);
    List<String> late = open(OBSERVE);
    become(Outage.WAL_STALLED, false);
    become(null, false);

    assertThat(before).containsExactly(DRAIN, closed(Outage.NO_LEADER));
    assertThat(renewals).isEqualTo(before);
    assertThat(early).containsExactly(closed(Outage.NO_LEADER));
    assertThat(late).isEmpty();
    assertThat(backup).isEmpty();
  }

  @Test
  void aLoginThatTimesOutInAnOutageNamesTheOutage() {
    List<Reply<Encoded>> waiting = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    Rpc.Handler<String> logins = handler.forLogins((_, _, reply) -> waiting.add(reply));
    Runnable login = () -> logins.call("", Caller.LOCAL, Reply.of(_ -> {}, why -> errors.add(why.text())));
    EtcdException timeout = EtcdException.of(EtcdError.TIMEOUT);
    EtcdException wrongPassword = EtcdException.of(EtcdError.AUTH_FAILED);

    login.run();
    become(Outage.NO_LEADER, true);
    login.run();
    waiting.removeFirst().refuse(timeout);
    login.run();
    become(null, false);
    waiting.removeFirst().refuse(timeout);
    waiting.removeFirst().refuse(wrongPassword);
    login.run();
    waiting.removeFirst().refuse(timeout);

    String outage = Outage.NO_LEADER.refusal().text();
    assertThat(errors).containsExactly(outage, outage, wrongPassword.text(), timeout.text());
  }

  @Test
  void renewalsGoOnWithoutTheWal() {
    List<String> renewals = open(RENEWALS);

    become(Outage.WAL_STALLED, true);

    assertThat(renewals).isEmpty();
    assertThat(open(RENEWALS)).isEmpty();
  }

  @Test
  void damageEndsSnapshotsToo() {
    List<String> backup = open(SNAPSHOT);

    become(Outage.DAMAGED, true);

    assertThat(backup).containsExactly(DRAIN, closed(Outage.DAMAGED));
  }

  @Test
  void aWatchOfTheHealthHearsEachChangeAndNeverEnds() {
    List<String> watch = open(HealthService.NAME + "/Watch", (_, caller, reply) -> health.watch("", caller, reply));

    become(Outage.NO_LEADER, true);
    become(Outage.NO_LEADER, false);
    become(null, false);
    become(Outage.DAMAGED, true);

    assertThat(watch).hasSize(4).allMatch(event -> event.startsWith("message"));
  }
}

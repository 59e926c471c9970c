package dev.kvorum.node.call;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.host.Outage;
import dev.kvorum.member.host.ServingStatus;
import dev.kvorum.member.metrics.EtcdMetrics;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.rpc.Rpc;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class OutageHandlerTest {
  private static final String OBSERVE = "v3electionpb.Election/Observe";
  private static final String RENEWALS = "etcdserverpb.Lease/LeaseKeepAlive";
  private static final String SNAPSHOT = "etcdserverpb.Maintenance/Snapshot";
  private static final String DRAIN = "drain connection";
  private static final String WATCH = "etcdserverpb.Watch/Watch";
  private static final Map<String, String> GO = Map.of("user-agent", "grpc-go/1.83.2", "client-api-version", "3.7");

  private final HealthService health = new HealthService();
  private ServingStatus status = ServingStatus.SERVING;
  private Map<String, String> headers = GO;
  private CallServices services;
  private OutageHandler handler;

  OutageHandlerTest() {
    use(SendAway.KNOWN);
  }

  private void use(SendAway policy) {
    services = ScriptedCall.services(() -> true, policy);
    handler = new OutageHandler(() -> status, health, services.streams(), new EtcdMetrics().registry());
  }

  private void become(@Nullable Outage outage, boolean sendsClientsAway) {
    status = new ServingStatus(outage, outage != null, sendsClientsAway);
    handler.update();
  }

  private List<String> watchHealth() {
    return open(HealthService.NAME + "/Watch", (_, caller, reply) -> health.watch("", caller, reply));
  }

  private List<String> open(String method) {
    return open(method, (_, _, _) -> {});
  }

  private List<String> open(String method, Rpc.StreamHandler<byte[]> serve) {
    ScriptedCall call = new ScriptedCall();
    call.headers.putAll(headers);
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
    List<String> before = open(WATCH);
    List<String> renewals = open(RENEWALS);
    List<String> backup = open(SNAPSHOT);

    become(Outage.NO_LEADER, true);
    List<String> early = open(WATCH);
    become(Outage.NO_LEADER, false);
    List<String> late = open(WATCH);
    become(Outage.WAL_STALLED, false);
    become(null, false);

    assertThat(before).containsExactly(DRAIN, closed(Outage.NO_LEADER));
    assertThat(renewals).isEqualTo(before);
    assertThat(early).containsExactly(closed(Outage.NO_LEADER));
    assertThat(late).isEmpty();
    assertThat(backup).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(strings = {"grpc-python/1.70.0", "grpc-java-netty/1.59.0", "grpc-go/1.83.2"})
  void anUnknownClientKeepsItsStreamsAndGetsTheErrorsOfEtcdUntilThereIsDamage(String agent) {
    headers = Map.of("user-agent", agent);
    List<List<String>> streams = new ArrayList<>(List.of(open(WATCH), open(RENEWALS)));
    Rpc.Handler<String> logins = (_, _, _) -> {};

    become(Outage.NO_LEADER, true);
    streams.add(open(WATCH));

    assertThat(streams).allMatch(List::isEmpty);
    assertThat(handler.forLogins(headers::get, logins)).isSameAs(logins);
    become(Outage.DAMAGED, true);
    assertThat(streams).containsOnly(List.of(DRAIN, closed(Outage.DAMAGED)));
  }

  @Test
  void noKnownClientResumesObserve() {
    List<String> observe = open(OBSERVE);

    become(Outage.NO_LEADER, true);

    assertThat(observe).isEmpty();
  }

  @Test
  void withAllEveryEndlessStreamEnds() {
    use(SendAway.ALL);
    headers = Map.of();
    List<List<String>> streams = List.of(open(WATCH), open(RENEWALS), open(OBSERVE));

    become(Outage.NO_LEADER, true);

    assertThat(streams).containsOnly(List.of(DRAIN, closed(Outage.NO_LEADER)));
  }

  @Test
  void withNoneOnlyDamageEndsStreamsAndChangesTheHealth() {
    use(SendAway.NONE);
    List<String> watch = open(WATCH);
    List<String> healthChanges = watchHealth();

    become(Outage.NO_LEADER, true);
    assertThat(watch).isEmpty();
    assertThat(healthChanges).hasSize(1);

    become(Outage.DAMAGED, true);
    assertThat(watch).containsExactly(DRAIN, closed(Outage.DAMAGED));
    assertThat(healthChanges).hasSize(2);
  }

  @Test
  void anOutageDisturbsNoClientUntilOthersDoBetter() {
    List<String> watch = open(WATCH);
    List<String> healthChanges = watchHealth();

    status = new ServingStatus(Outage.WAL_STALLED, false, false);
    handler.update();
    assertThat(watch).isEmpty();
    assertThat(healthChanges).hasSize(1);

    become(Outage.WAL_STALLED, true);
    assertThat(watch).containsExactly(DRAIN, closed(Outage.WAL_STALLED));
    assertThat(healthChanges).hasSize(2);
  }

  @Test
  void aLoginThatTimesOutInAnOutageNamesTheOutage() {
    List<Reply<Encoded>> waiting = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    Rpc.Handler<String> logins = handler.forLogins(GO::get, (_, _, reply) -> waiting.add(reply));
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
    List<String> watch = watchHealth();

    become(Outage.NO_LEADER, true);
    become(Outage.NO_LEADER, false);
    become(null, false);
    become(Outage.DAMAGED, true);

    assertThat(watch).hasSize(4).allMatch(event -> event.startsWith("message"));
  }
}

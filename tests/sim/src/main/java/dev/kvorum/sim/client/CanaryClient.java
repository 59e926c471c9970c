package dev.kvorum.sim.client;

import com.google.protobuf.ByteString;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.RpcTable;
import dev.kvorum.member.host.Damage;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.rpc.Rpc;
import dev.kvorum.sim.cluster.Canary;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// Writes the [Canary], and reads it from all damaged members through their [RpcTable].
public final class CanaryClient {
  private static final long TIMEOUT_NANOS = 500_000_000;

  private final Cluster cluster;
  private final SplittableRandom random;
  private final Caller caller;

  public CanaryClient(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.random = random;
    this.caller = new Caller(cluster, random.split(), "canary");
  }

  public void begin(KvClient writer) {
    cluster.scheduler().spawn(
        null,
        "canary",
        () -> {
          boolean isWritten = false;
          while (true) {
            cluster.scheduler().sleep(random.nextLong(300_000_000));
            Node leader = cluster.leader();
            if (!isWritten && leader != null && !cluster.isHealing()) {
              Request put = Request.Put.of(Canary.KEY, Bytes.utf8(Canary.VALUE));
              isWritten = writer.insist(put, leader, TIMEOUT_NANOS) != null;
            }
            cluster.members().stream().filter(node -> cluster.ledger().isDamaged(node.id())).forEach(this::read);
          }
        });
  }

  private void read(Node node) {
    byte[] request =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFrom(Canary.KEY.array()))
            .setSerializable(random.nextBoolean())
            .build()
            .toByteArray();
    Heard heard = caller.askUnguarded(node, TIMEOUT_NANOS, (member, from, reply) -> {
      Consumer<Encoded> answered =
          answer -> {
            cluster.damageJudge().served(node, answer.toByteArray());
            reply.complete(answer);
          };
      Rpc<?> range = RpcTable.of(member).stream().filter(rpc -> rpc.name().endsWith("/Range")).findAny().orElseThrow();
      call((Rpc.Unary<?>) range, request, from, Reply.of(answered, reply::refuse));
    });
    if (heard instanceof Heard.Refused refused && refused.why().text().equals(Damage.refusal().text())) {
      cluster.count("read: refused because of damage");
    }
  }

  private static <Q> void call(
      Rpc.Unary<Q> method, byte[] request, dev.kvorum.member.request.Caller from, Reply<Encoded> reply) {
    try {
      method.call(method.parse().from(request), from, reply);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

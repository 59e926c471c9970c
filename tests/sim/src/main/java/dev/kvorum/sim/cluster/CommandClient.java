package dev.kvorum.sim.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.CommandRequest;
import dev.kvorum.api.clusterpb.CommandResponse;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.healing.succession.CommandService;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.sim.world.Promise;
import dev.kvorum.sim.world.Scheduler;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// `etcdctl cluster … --yes`. It runs on a strand, and its calls take time and can be lost.
///
/// @param endpoints the machines that this operator reaches
/// @param onPlan hears each plan before it begins
record CommandClient(Cluster cluster, SplittableRandom random, List<Node> endpoints, Consumer<Plan> onPlan) {
  private static final long SECOND = 1_000_000_000L;
  private static final int PART_BYTES = 8_192;

  /// @param text the last progress or the refusal
  record Ending(boolean isDone, String text) {}

  private record Outcome(@Nullable CommandResponse response, EtcdException refusal) {}

  /// @param snapshot the database of a restore from a file
  /// @param nanos after which the operator interrupts the command
  Ending run(ClusterCommand command, byte[] snapshot, long nanos) {
    long deadline = cluster.scheduler().now() + nanos;
    CommandRequest.Builder request = CommandRequest.newBuilder().setCommand(command);
    Node asked = null;
    String text = "no member answers";
    for (Node node : endpoints) {
      Outcome outcome = ask(node, request.clone().clearPlan().build());
      if (outcome.response() != null && asked == null) {
        asked = node;
        request.setPlan(outcome.response().getPlan());
      } else if (outcome.response() == null && outcome.refusal().code() != GrpcCode.UNAVAILABLE) {
        return new Ending(false, outcome.refusal().text());
      }
    }
    if (asked != null) {
      onPlan.accept(parse(request.getPlan()));
    }
    while (asked != null && cluster.scheduler().now() < deadline) {
      Outcome outcome = ask(asked, request.build());
      CommandResponse response = outcome.response();
      if (response == null && outcome.refusal().code() != GrpcCode.UNAVAILABLE) {
        return new Ending(false, outcome.refusal().text());
      } else if (response == null) {
        asked = endpoints.get(random.nextInt(endpoints.size()));
      } else if (response.getState() == CommandResponse.State.NEEDS_DATA) {
        int offset = (int) response.getOffset();
        request.setOffset(offset)
            .setData(ByteString.copyFrom(snapshot, offset, Math.min(PART_BYTES, snapshot.length - offset)));
        continue;
      } else if (response.getState() == CommandResponse.State.DONE) {
        ask(asked, request.setIsReported(true).build());
        return new Ending(true, response.getProgress());
      } else {
        text = response.getProgress();
      }
      cluster.scheduler().sleep(SECOND / 2);
    }
    return new Ending(false, text);
  }

  private static Plan parse(ByteString plan) {
    try {
      return Plan.parseFrom(plan);
    } catch (InvalidProtocolBufferException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Outcome ask(Node node, CommandRequest request) {
    Scheduler scheduler = cluster.scheduler();
    Outcome silence = new Outcome(null, EtcdException.of(GrpcCode.UNAVAILABLE, "no answer"));
    scheduler.sleep(random.nextLong(1_000_000L << random.nextInt(8)));
    CommandService commands = node.commands();
    if (commands == null) {
      return silence;
    }
    Promise<Outcome> promise = new Promise<>(scheduler);
    Reply<CommandResponse> reply =
        Reply.of(
            response -> promise.keep(new Outcome(response, silence.refusal())),
            why -> promise.keep(new Outcome(null, why)));
    scheduler.spawn(node.host(), node.name() + "/front", () -> commands.run(request, Caller.LOCAL, user -> {}, reply));
    Outcome outcome = silence;
    for (int second = 0; second < 15 && outcome.equals(silence) && commands.equals(node.commands()); second++) {
      outcome = Objects.requireNonNullElse(promise.await(SECOND), silence);
    }
    if (outcome.response() == null && outcome.refusal().code() == GrpcCode.INTERNAL) {
      cluster.found("nothing throws", node.name() + " answers the operator with " + outcome.refusal().text());
    }
    String told = outcome.response() == null ? outcome.refusal().text() : outcome.response().getState() + "";
    scheduler.trace().event(scheduler.now(), "operator", node.name() + " answers: " + told);
    return random.nextInt(100) == 0 ? silence : outcome;
  }
}

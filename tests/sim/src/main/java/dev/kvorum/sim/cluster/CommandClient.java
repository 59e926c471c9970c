package dev.kvorum.sim.cluster;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.api.clusterpb.CommandRequest;
import dev.kvorum.api.clusterpb.CommandResponse;
import dev.kvorum.api.clusterpb.PlanSummary;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.healing.succession.CommandService;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.sim.world.Promise;
import dev.kvorum.sim.world.Scheduler;
import java.io.UncheckedIOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// `etcdctl cluster … --yes`. It runs on a strand, and its calls take time and can be lost.
///
/// @param endpoints the machines that this operator reaches
/// @param goesAhead whether the operator adds `--yes` after reading a plan
record CommandClient(Cluster cluster, SplittableRandom random, List<Node> endpoints, Predicate<Proposal> goesAhead) {
  private static final long SECOND = 1_000_000_000L;
  private static final int PART_BYTES = 8_192;
  private static final Pattern IGNORE_TIMELINE = Pattern.compile("--ignore-timeline (\\S+)");

  /// @param text the last progress or the refusal
  /// @param plan as the operator has read it. The default instance unless the command is done
  record Ending(boolean isDone, String text, PlanSummary plan) {
    static Ending failed(String text) {
      return new Ending(false, text, PlanSummary.getDefaultInstance());
    }

    /// The timeline of the backup that the refusal offers to ignore, or null.
    @Nullable String contradictingTimeline() {
      Matcher option = IGNORE_TIMELINE.matcher(text);
      return option.find() ? option.group(1) : null;
    }
  }

  /// @param isNew false if the command has begun earlier
  /// @param identified the endpoints that have answered
  record Proposal(Plan plan, boolean isNew, Node planner, List<Node> identified) {}

  private record Outcome(@Nullable CommandResponse response, EtcdException refusal) {}

  /// @param snapshot the database of a restore from a file
  /// @param nanos for how long the operator follows the plan
  Ending run(ClusterCommand command, byte[] snapshot, long nanos) {
    CommandRequest.Builder request = CommandRequest.newBuilder().setCommand(command);
    Map<Node, CommandResponse> identities = new LinkedHashMap<>();
    Map<Node, CommandResponse> plans = new LinkedHashMap<>();
    EtcdException refusal = askAll(endpoints, request.clone().setWantsIdentity(true).build(), identities);
    List<Node> identified = List.copyOf(identities.keySet());
    if (refusal.code() == GrpcCode.UNAVAILABLE) {
      List<ByteString> all = identities.values().stream().map(CommandResponse::getIdentity).toList();
      refusal = askAll(identified, request.clone().addAllEndpoints(all).build(), plans);
    }
    if (refusal.code() != GrpcCode.UNAVAILABLE || plans.isEmpty()) {
      return Ending.failed(refusal.text());
    }
    Map.Entry<Node, CommandResponse> first = plans.entrySet().iterator().next();
    CommandResponse planned = first.getValue();
    boolean isNew = planned.getState() == CommandResponse.State.PLANNED;
    if (!goesAhead.test(new Proposal(parse(planned.getPlan()), isNew, first.getKey(), identified))) {
      return Ending.failed("the operator has not gone ahead");
    }
    request.setPlan(planned.getPlan()).setWantsComparison(planned.getIsPreliminary());
    return follow(first.getKey(), request, snapshot, cluster.scheduler().now() + nanos);
  }

  /// @return the first refusal that is final, or else the last other one
  private EtcdException askAll(List<Node> nodes, CommandRequest request, Map<Node, CommandResponse> responses) {
    EtcdException refusal = EtcdException.of(GrpcCode.UNAVAILABLE, "no member answers");
    for (Node node : nodes) {
      Outcome outcome = ask(node, request);
      if (outcome.response() != null) {
        responses.put(node, outcome.response());
      } else if (refusal.code() == GrpcCode.UNAVAILABLE) {
        refusal = outcome.refusal();
      }
    }
    return refusal;
  }

  private Ending follow(Node planner, CommandRequest.Builder request, byte[] snapshot, long deadline) {
    Node asked = planner;
    String text = "no member answers";
    while (cluster.scheduler().now() < deadline) {
      Outcome outcome = ask(asked, request.build());
      CommandResponse response = outcome.response();
      if (response == null && (outcome.refusal().code() != GrpcCode.UNAVAILABLE || request.getWantsComparison())) {
        return Ending.failed(outcome.refusal().text());
      } else if (response == null) {
        asked = endpoints.get(random.nextInt(endpoints.size()));
      } else if (response.getState() == CommandResponse.State.NEEDS_DATA) {
        int offset = (int) response.getOffset();
        request.setOffset(offset)
            .setData(ByteString.copyFrom(snapshot, offset, Math.min(PART_BYTES, snapshot.length - offset)));
        continue;
      } else if (response.getState() == CommandResponse.State.PLANNED) {
        request.setPlan(response.getPlan()).clearWantsComparison();
        continue;
      } else if (response.getState() == CommandResponse.State.DONE) {
        ask(asked, request.setIsReported(true).build());
        return new Ending(true, response.getProgress(), parse(request.getPlan()).getSummary());
      } else {
        text = response.getProgress();
      }
      cluster.scheduler().sleep(SECOND / 2);
    }
    return Ending.failed(text);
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

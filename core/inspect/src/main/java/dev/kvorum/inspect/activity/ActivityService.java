package dev.kvorum.inspect.activity;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.inspectpb.ProtectionActions;
import dev.kvorum.api.inspectpb.TopRequest;
import dev.kvorum.api.inspectpb.TopResponse;
import dev.kvorum.env.World;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Protection;
import dev.kvorum.member.request.Reply;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/// Serves `inspectpb.Activity`. Thread-safe.
public final class ActivityService {
  private static final PeerMethod<TopRequest, TopResponse> ACTIVITY =
      new PeerMethod<>("activity", TopRequest.parser(), TopResponse.parser());

  private final Inspection inspection;
  private final ActivityRecorder recorder;

  public ActivityService(Inspection inspection) {
    MemberView local = inspection.local();
    World world = local.world();
    this.inspection = inspection;
    this.recorder =
        new ActivityRecorder(
            world.clock(), world.loops().workers(), local.memberId(), local.storage()::pendingAppendNanos);
    local.answer(ACTIVITY, this::summarize);
  }

  private void summarize(TopRequest request, Reply<TopResponse> reply) {
    Map<String, Long> actions = new TreeMap<>();
    for (Protection protection : Protection.values()) {
      actions.put(protection.label(), inspection.local().memory().actions(protection));
    }
    recorder.summarize(
        request.getSeconds(),
        Reply.of(top -> reply.complete(top.toBuilder().addAllProtections(rows(actions)).build()), reply::refuse));
  }

  private static List<ProtectionActions> rows(Map<String, Long> actions) {
    return actions.entrySet().stream()
        .filter(each -> each.getValue() > 0)
        .map(each -> ProtectionActions.newBuilder().setProtection(each.getKey()).setCount(each.getValue()).build())
        .toList();
  }

  public ActivityRecorder recorder() {
    return recorder;
  }

  public void top(TopRequest request, Caller caller, Reply<Encoded> reply) {
    int seconds = Inspection.bounded("seconds", request.getSeconds(), 60, ActivityRecorder.SECONDS_MAX);
    int limit = Inspection.bounded("limit", request.getLimit(), 20, ActivitySummary.SLOWEST_MAX);
    ToLongFunction<Counts> measure =
        switch (request.getOrder()) {
          case REQUESTS -> Counts::requests;
          case BYTES -> Counts::bytes;
          case TIME -> Counts::nanos;
          case UNRECOGNIZED -> throw Inspection.invalid("unknown order " + request.getOrderValue());
        };
    inspection.ask(
        request.getMemberId(),
        ACTIVITY,
        TopRequest.newBuilder().setSeconds(seconds).build(),
        caller,
        answers -> inspection.read(caller, Inspection.toClient(caller, reply), view -> merge(answers, measure, limit)));
  }

  private TopResponse merge(Survey<TopResponse> answers, ToLongFunction<Counts> measure, int limit) {
    ActivitySummary all = new ActivitySummary();
    Map<String, Long> actions = new TreeMap<>();
    long windowMillis = 1;
    for (TopResponse answer : answers.values().values()) {
      all.addAll(answer);
      answer.getProtectionsList().forEach(each -> actions.merge(each.getProtection(), each.getCount(), Long::sum));
      windowMillis = Math.max(windowMillis, answer.getWindowMillis());
    }
    return all.message(measure, limit)
        .setHeader(inspection.header())
        .setWindowMillis(windowMillis)
        .addAllProtections(rows(actions))
        .addAllMissingMemberIds(answers.failures().keySet())
        .build();
  }
}

package dev.kvorum.inspect.diagnosis;

import com.google.protobuf.MessageLite;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.inspectpb.BackupsRequest;
import dev.kvorum.api.inspectpb.BackupsResponse;
import dev.kvorum.api.inspectpb.DiagnosisQuery;
import dev.kvorum.api.inspectpb.PeerTimeline;
import dev.kvorum.api.inspectpb.ReportRequest;
import dev.kvorum.api.inspectpb.TimelineRequest;
import dev.kvorum.api.inspectpb.TimelineResponse;
import dev.kvorum.backup.ship.ContinuousBackup;
import dev.kvorum.env.Clock;
import dev.kvorum.inspect.activity.ActivityRecorder;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.RecoveryView;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.keys.KeyRange;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Serves `inspectpb.Diagnosis`. No call needs a leader. Thread-safe.
public final class DiagnosisService {
  private static final PeerMethod<DiagnosisQuery, PeerTimeline> TIMELINE =
      new PeerMethod<>("timeline", DiagnosisQuery.parser(), PeerTimeline.parser());

  private final Inspection inspection;
  private final MemberView local;
  private final Clock clock;
  private final Sampler sampler;
  private final FactsSurvey survey;
  private final @Nullable ContinuousBackup backup;

  public DiagnosisService(
      Inspection inspection, ActivityRecorder activity, ServerProgram program, SecurityFiles files,
      @Nullable ContinuousBackup backup, @Nullable RecoveryView recovery) {
    this.inspection = inspection;
    this.local = inspection.local();
    this.clock = local.world().clock();
    this.sampler = new Sampler(local);
    this.backup = backup;
    this.survey =
        new FactsSurvey(inspection, new LocalFacts(local, sampler, activity, program, files, backup, recovery));
    local.answer(
        TIMELINE, (query, reply) -> reply.complete(Timelines.of(sampler.readings(), sampler.nowMillis())));
  }

  public void start() {
    sampler.start();
  }

  public void report(ReportRequest request, Caller caller, Reply<Encoded> reply) {
    boolean isRoot = inspection.rightsOf(caller).ruling() == null;
    QuotaReport quotas = new QuotaReport(prefix -> readsAll(caller, KeyRange.prefix(prefix)), isRoot);
    survey.take(
        caller,
        facts -> {
          ClusterReport report = new ClusterReport(local, facts, isRoot, quotas);
          new HistorySize(inspection).measure(
              facts.answers().values(), caller.home(),
              bytes -> answer(caller, reply, header -> report.build(bytes).setHeader(header)));
        });
  }

  public void timeline(TimelineRequest request, Caller caller, Reply<Encoded> reply) {
    long id = request.getMemberId();
    boolean readsAll = readsAll(caller, KeyRange.all());
    long nowMillis = clock.wallMillis();
    inspection.ask(
        id, TIMELINE, DiagnosisQuery.getDefaultInstance(), caller,
        answers -> {
          if (answers.failures().containsKey(id)) {
            reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "etcdserver: that member is down or has no timeline"));
            return;
          }
          var samples =
              Timelines.merge(answers.values().values(), nowMillis, request.getAfterMillis()).stream()
                  .map(sample -> readsAll ? sample : sample.toBuilder().clearKeys().build())
                  .toList();
          answer(caller, reply, header -> TimelineResponse.newBuilder().setHeader(header).addAllSamples(samples));
        });
  }

  private boolean readsAll(Caller caller, KeyRange keys) {
    return inspection.readable(caller, keys).contains(keys);
  }

  public void backups(BackupsRequest request, Caller caller, Reply<Encoded> reply) {
    if (backup == null) {
      answer(caller, reply, BackupsResponse.newBuilder()::setHeader);
    } else {
      backup.listing().read(listed -> caller.home().execute(() -> answer(caller, reply, listed::setHeader)));
    }
  }

  private void answer(Caller caller, Reply<Encoded> reply, Function<ResponseHeader, MessageLite.Builder> response) {
    MessageLite message;
    try {
      message = response.apply(inspection.header()).build();
    } catch (EtcdException refusal) {
      reply.refuse(refusal);
      return;
    }
    Inspection.toClient(caller, reply).complete(message);
  }
}

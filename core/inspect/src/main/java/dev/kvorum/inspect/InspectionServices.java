package dev.kvorum.inspect;

import static dev.kvorum.member.access.Access.BY_CONTENT;
import static dev.kvorum.member.access.Access.ROOT;
import static dev.kvorum.member.access.Access.SIGNED_IN;

import dev.kvorum.api.inspectpb.AccessRequest;
import dev.kvorum.api.inspectpb.BackupsRequest;
import dev.kvorum.api.inspectpb.ChangesRequest;
import dev.kvorum.api.inspectpb.DifferencesRequest;
import dev.kvorum.api.inspectpb.LeasesRequest;
import dev.kvorum.api.inspectpb.LocksRequest;
import dev.kvorum.api.inspectpb.ReportRequest;
import dev.kvorum.api.inspectpb.SearchRequest;
import dev.kvorum.api.inspectpb.TimelineRequest;
import dev.kvorum.api.inspectpb.TimesRequest;
import dev.kvorum.api.inspectpb.TopRequest;
import dev.kvorum.api.inspectpb.UsageRequest;
import dev.kvorum.api.inspectpb.VersionsRequest;
import dev.kvorum.api.inspectpb.WatchersRequest;
import dev.kvorum.backup.ship.ContinuousBackup;
import dev.kvorum.inspect.activity.ActivityRecorder;
import dev.kvorum.inspect.activity.ActivityService;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.inspect.coordination.CoordinationService;
import dev.kvorum.inspect.diagnosis.DiagnosisService;
import dev.kvorum.inspect.diagnosis.SecurityFiles;
import dev.kvorum.inspect.diagnosis.ServerProgram;
import dev.kvorum.inspect.keyspace.KeyspaceService;
import dev.kvorum.inspect.times.TimeRecorder;
import dev.kvorum.member.Extension;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.RecoveryView;
import dev.kvorum.member.RpcTable;
import dev.kvorum.raft.Entry;
import dev.kvorum.state.keys.Changes;
import org.jspecify.annotations.Nullable;

/// The methods of `inspectpb`, each with the callers that may use it. Those that list keys leave out what the caller
/// may not read.
public final class InspectionServices implements Extension {
  private final TimeRecorder times;
  private final KeyspaceService keyspace;
  private final ActivityService activity;
  private final CoordinationService coordination;
  private final DiagnosisService diagnosis;

  /// @param backup null if the member keeps none
  /// @param recovery null for a member without a peer port
  public InspectionServices(
      MemberView local, ServerProgram program, SecurityFiles files, @Nullable ContinuousBackup backup,
      @Nullable RecoveryView recovery) {
    Inspection inspection = new Inspection(local);
    this.times = new TimeRecorder(local);
    this.keyspace = new KeyspaceService(inspection, times);
    this.activity = new ActivityService(inspection);
    this.coordination = new CoordinationService(inspection);
    this.diagnosis = new DiagnosisService(inspection, activity.recorder(), program, files, backup, recovery);
  }

  /// Takes the requests that have ended.
  public ActivityRecorder recorder() {
    return activity.recorder();
  }

  CoordinationService coordination() {
    return coordination;
  }

  @Override
  public void start() {
    diagnosis.start();
  }

  @Override
  public void ready() {
    times.start();
  }

  @Override
  public void applied(Entry entry, Changes changes, long revision) {
    times.reached(revision);
  }

  @Override
  public void stateReplaced() {
    times.stateReplaced();
  }

  @Override
  public void addRpcs(RpcTable table) {
    table.unary("inspectpb.Keyspace/Usage", SIGNED_IN, UsageRequest::parseFrom, keyspace::usage);
    table.unary("inspectpb.Keyspace/Search", SIGNED_IN, SearchRequest::parseFrom, keyspace::search);
    table.unary("inspectpb.Keyspace/Versions", BY_CONTENT, VersionsRequest::parseFrom, keyspace::versions);
    table.unary("inspectpb.Keyspace/Changes", SIGNED_IN, ChangesRequest::parseFrom, keyspace::changes);
    table.unary("inspectpb.Keyspace/Differences", SIGNED_IN, DifferencesRequest::parseFrom, keyspace::differences);
    table.unary("inspectpb.Keyspace/Times", SIGNED_IN, TimesRequest::parseFrom, keyspace::times);
    table.unaryWithoutData("inspectpb.Keyspace/Access", BY_CONTENT, AccessRequest::parseFrom, keyspace::access);
    table.unary("inspectpb.Activity/Top", ROOT, TopRequest::parseFrom, activity::top);
    table.unary("inspectpb.Coordination/Watchers", ROOT, WatchersRequest::parseFrom, coordination::watchers);
    table.unary("inspectpb.Coordination/Leases", SIGNED_IN, LeasesRequest::parseFrom, coordination::leases);
    table.unary("inspectpb.Coordination/Locks", SIGNED_IN, LocksRequest::parseFrom, coordination::locks);
    table.unaryWithoutData("inspectpb.Diagnosis/Report", SIGNED_IN, ReportRequest::parseFrom, diagnosis::report);
    table.unaryWithoutData("inspectpb.Diagnosis/Timeline", SIGNED_IN, TimelineRequest::parseFrom, diagnosis::timeline);
    table.unaryWithoutData("inspectpb.Diagnosis/Backups", ROOT, BackupsRequest::parseFrom, diagnosis::backups);
  }
}

package dev.kvorum.member.inspect.diagnosis;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.inspectpb.BackupsRequest;
import dev.kvorum.api.inspectpb.ReportRequest;
import dev.kvorum.api.inspectpb.TimelineRequest;
import dev.kvorum.member.backup.ship.ContinuousBackup;
import dev.kvorum.member.call.Caller;
import dev.kvorum.member.call.Reply;
import dev.kvorum.member.host.Surroundings;
import dev.kvorum.member.inspect.Inspection;
import dev.kvorum.member.maintenance.MaintenanceService;
import org.jspecify.annotations.Nullable;

/// Serves `inspectpb.Diagnosis`.
public final class DiagnosisService {
  public DiagnosisService(Inspection inspection, Surroundings around, MaintenanceService maintenance, @Nullable ContinuousBackup backup) {}

  public void report(ReportRequest request, Caller caller, Reply<Encoded> reply) {
    reply.refuse(EtcdException.unknownService("inspectpb.Diagnosis"));
  }

  public void timeline(TimelineRequest request, Caller caller, Reply<Encoded> reply) {
    reply.refuse(EtcdException.unknownService("inspectpb.Diagnosis"));
  }

  public void backups(BackupsRequest request, Caller caller, Reply<Encoded> reply) {
    reply.refuse(EtcdException.unknownService("inspectpb.Diagnosis"));
  }
}

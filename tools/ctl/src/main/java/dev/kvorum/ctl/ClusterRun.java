package dev.kvorum.ctl;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.Credentials;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// One run of a `cluster` command. The members make the plan and do the work; this class shows both.
final class ClusterRun {
  private static final String METHOD = "clusterpb.ClusterCommands/Run";
  /// A plan for a restore lists the whole backup.
  private static final CallOptions PLAN_LIMIT = CallOptions.within(Duration.ofMinutes(10));
  private static final CallOptions STEP_LIMIT = CallOptions.within(Duration.ofSeconds(15));
  private static final Duration STALL_LIMIT = Duration.ofMinutes(10);
  private static final Duration POLL = Duration.ofMillis(200);

  private final Invocation call;
  private final byte[] command;
  private final @Nullable SnapshotSource snapshot;
  private final Credentials.@Nullable Password password;
  private final Session cluster;
  /// The endpoints that have answered the request for a plan. A wait for the others would delay each step.
  private final List<String> running = new ArrayList<>();
  private String progress = "";
  private long progressNanos = System.nanoTime();

  private ClusterRun(Invocation call, byte[] command, @Nullable SnapshotSource snapshot, Session given) {
    this.call = call;
    this.command = command;
    this.snapshot = snapshot;
    this.password = given.settings().credentials() instanceof Credentials.Password known ? known : null;
    this.cluster = password == null ? given.another() : given.withoutLogin(); // a login needs a quorum
  }

  static void run(Invocation call, byte[] command, @Nullable SnapshotSource snapshot)
      throws ToolException, IOException, InterruptedException {
    ClusterRun run;
    try (Session given = Session.open(call)) {
      InspectionCommands.requireFormat(given.display());
      run = new ClusterRun(call, command, snapshot, given);
    }
    try (Session cluster = run.cluster) {
      Map.Entry<String, Message> planned = run.askForPlan();
      Message plan = planned.getValue();
      boolean hasBegun = plan.number(Pb.CommandResponse.STATE) == Pb.CommandResponse.State.RUNNING;
      PlanDisplay.show(cluster.display(), plan.message(Pb.CommandResponse.SUMMARY), hasBegun);
      call.out().flush();
      if (hasBegun) {
        run.show(plan.text(Pb.CommandResponse.PROGRESS));
      }
      if (call.truth("yes")) {
        run.carryOut(planned.getKey(), plan.bytes(Pb.CommandResponse.PLAN));
      } else {
        call.err().line(hasBegun ? "Add --yes to wait for its end." : "Nothing has changed. Add --yes to go ahead.");
      }
    }
  }

  private ProtoWriter request(byte[] plan) {
    ProtoWriter request = new ProtoWriter(256);
    request.bytes(Pb.CommandRequest.COMMAND, command);
    if (password != null) {
      request.text(Pb.CommandRequest.USER, password.user());
      request.text(Pb.CommandRequest.PASSWORD, password.password());
    }
    request.bytes(Pb.CommandRequest.PLAN, plan);
    return request;
  }

  /// Asks all endpoints, because one that is cut off from the others may not know why the command must be refused.
  ///
  /// @return the first endpoint that has a plan
  private Map.Entry<String, Message> askForPlan() throws ToolException, InterruptedException {
    EndpointAnswers answers =
        EndpointAnswers.ask(cluster, cluster.endpoints(), METHOD, request(new byte[0]).toByteArray(), PLAN_LIMIT);
    running.addAll(answers.received().keySet());
    StringBuilder reasons = new StringBuilder("no member can carry out the command now");
    for (Map.Entry<String, CallException> failed : answers.failed().entrySet()) {
      CallException why = failed.getValue();
      if (why.code() == GrpcCode.UNIMPLEMENTED) {
        throw new ToolException(
            ExitStatus.BAD_FEATURE, failed.getKey() + " runs etcd, a gRPC proxy or a Kvorum without this command");
      } else if (!mayPass(why)) {
        throw new ToolException(ExitStatus.ERROR, InspectionText.printable(why.text()));
      }
      if (why.code() != GrpcCode.DEADLINE_EXCEEDED) {
        running.add(failed.getKey());
      }
      reasons.append("\n  ").append(failed.getKey()).append(": ");
      reasons.append(why.code() == GrpcCode.UNAVAILABLE ? why.text() : EndpointAnswers.reason(why));
    }
    return answers.received().entrySet().stream().findFirst()
        .orElseThrow(() -> new ToolException(ExitStatus.ERROR, reasons.toString()));
  }

  private static boolean mayPass(CallException failure) {
    return switch (failure.code()) {
      case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELED, RESOURCE_EXHAUSTED -> true;
      default -> false;
    };
  }

  /// The member that has made the plan begins it. The members restart during the work, so any may tell the progress.
  private void carryOut(String planner, byte[] plan) throws ToolException, IOException, InterruptedException {
    boolean hasBegun = false;
    boolean isReported = false;
    long offset = -1;
    Session member = cluster.to(planner);
    try {
      for (int turn = running.indexOf(planner); ; ) {
        ProtoWriter request = request(plan);
        request.flag(Pb.CommandRequest.IS_REPORTED, isReported);
        if (offset >= 0 && snapshot != null) {
          request.number(Pb.CommandRequest.OFFSET, offset);
          request.bytes(Pb.CommandRequest.DATA, snapshot.partAt(offset));
          show("sending the snapshot: " + 10 * (10 * offset / snapshot.databaseBytes()) + "%");
        }
        try {
          Message response = EndpointAnswers.askConnected(member, METHOD, request.toByteArray(), STEP_LIMIT);
          long state = response.number(Pb.CommandResponse.STATE);
          offset = state == Pb.CommandResponse.State.NEEDS_DATA ? response.number(Pb.CommandResponse.OFFSET) : -1;
          hasBegun |= offset < 0;
          if (state == Pb.CommandResponse.State.BEGUN) {
            show("the members have begun the work, and Ctrl-C does not end it");
          }
          show(response.text(Pb.CommandResponse.PROGRESS));
          if (isReported) {
            return;
          }
          isReported = state == Pb.CommandResponse.State.DONE;
        } catch (CallException e) {
          requirePassing(e, hasBegun);
          member.close();
          member = cluster.to(running.get(++turn % running.size()));
          offset = -1;
        }
        if (System.nanoTime() - progressNanos > STALL_LIMIT.toNanos()) {
          throw new ToolException(ExitStatus.ERROR, "no progress for ten minutes; the same command waits again");
        } else if (offset < 0 && !isReported) {
          Thread.sleep(POLL);
        }
      }
    } finally {
      member.close();
    }
  }

  private static void requirePassing(CallException failure, boolean hasBegun) throws ToolException {
    EtcdError error = EtcdError.typedByMessage(failure.text());
    if (hasBegun && error != null && !mayPass(failure)) {
      throw new ToolException(
          ExitStatus.ERROR,
          "the work goes on, but the members no longer accept these credentials (" + failure.text() + "). A restore"
              + " also brings back the users of its moment. Check the cluster with `etcdctl doctor`");
    } else if (!mayPass(failure)) {
      throw new ToolException(ExitStatus.ERROR, InspectionText.printable(failure.text()));
    }
  }

  private void show(String next) {
    if (!next.isEmpty() && !next.equals(progress)) {
      progress = next;
      progressNanos = System.nanoTime();
      call.err().line(InspectionText.printable(next)).flush();
    }
  }
}

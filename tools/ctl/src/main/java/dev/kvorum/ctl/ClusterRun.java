package dev.kvorum.ctl;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.Credentials;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
  /// A line that returns is no progress, and is not printed again.
  private final Set<String> shownLines = new HashSet<>();
  private long progressNanos = System.nanoTime();

  private ClusterRun(Invocation call, byte[] command, @Nullable SnapshotSource snapshot, Session given) {
    this.call = call;
    this.command = command;
    this.snapshot = snapshot;
    this.password = given.settings().credentials() instanceof Credentials.Password known ? known : null;
    this.cluster = password == null ? given.another() : given.withoutLogin(); // a login needs a quorum
  }

  /// @param hasNewOption whether the command has an option that Kvorum 1.0 would ignore without a word
  static void run(Invocation call, byte[] command, @Nullable SnapshotSource snapshot, boolean hasNewOption)
      throws ToolException, IOException, InterruptedException {
    ClusterRun run;
    try (Session given = Session.open(call)) {
      InspectionCommands.requireFormat(given.display());
      run = new ClusterRun(call, command, snapshot, given);
    }
    try (Session cluster = run.cluster) {
      Map.Entry<String, Message> planned = run.askForPlan(hasNewOption);
      Message plan = planned.getValue();
      if (plan.number(Pb.CommandResponse.IS_PRELIMINARY) != 0) {
        plan = run.complete(planned.getKey(), plan.bytes(Pb.CommandResponse.PLAN));
      }
      boolean hasBegun = plan.number(Pb.CommandResponse.STATE) == Pb.CommandResponse.State.RUNNING;
      PlanDisplay.show(cluster.display(), plan.message(Pb.CommandResponse.SUMMARY), hasBegun);
      call.out().flush();
      if (hasBegun) {
        run.show(plan.text(Pb.CommandResponse.PROGRESS));
      }
      if (call.truth("yes")) {
        run.carryOut(planned.getKey(), plan.bytes(Pb.CommandResponse.PLAN));
        if (hasBegun) {
          call.err().line("That was the end of the earlier command, and not a second run. To begin one, repeat it.");
        }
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
  /// Each gets the identities of all, and so can tell whether they belong to its cluster.
  ///
  /// @return the first endpoint that has a plan
  private Map.Entry<String, Message> askForPlan(boolean hasNewOption)
      throws ToolException, IOException, InterruptedException {
    StringBuilder reasons = new StringBuilder("no member can carry out the command now");
    ProtoWriter whoAreYou = request(new byte[0]);
    whoAreYou.flag(Pb.CommandRequest.WANTS_IDENTITY, true);
    Map<String, Message> identities = askAll(cluster.endpoints(), whoAreYou, reasons);
    ProtoWriter request = request(new byte[0]);
    for (Map.Entry<String, Message> answer : identities.entrySet()) {
      byte[] identity = answer.getValue().bytes(Pb.CommandResponse.IDENTITY);
      if (identity.length > 0) {
        request.bytes(Pb.CommandRequest.ENDPOINTS, identity);
      } else if (hasNewOption) {
        throw new ToolException(ExitStatus.BAD_FEATURE, answer.getKey() + " runs a Kvorum without these options");
      }
    }
    return askAll(identities.keySet(), request, reasons).entrySet().stream().findFirst()
        .orElseThrow(() -> new ToolException(ExitStatus.ERROR, reasons.toString()));
  }

  /// @param reasons gets a line for each endpoint that may answer later
  /// @throws ToolException if an endpoint refuses for good
  private Map<String, Message> askAll(Collection<String> endpoints, ProtoWriter request, StringBuilder reasons)
      throws ToolException, InterruptedException {
    EndpointAnswers answers = EndpointAnswers.ask(cluster, endpoints, METHOD, request.toByteArray(), PLAN_LIMIT);
    List<String> reached = new ArrayList<>(answers.received().keySet());
    for (Map.Entry<String, CallException> failed : answers.failed().entrySet()) {
      CallException why = failed.getValue();
      if (why.code() == GrpcCode.UNIMPLEMENTED) {
        throw new ToolException(
            ExitStatus.BAD_FEATURE, failed.getKey() + " runs etcd, a gRPC proxy or a Kvorum without this command");
      } else if (!mayPass(why)) {
        throw new ToolException(ExitStatus.ERROR, InspectionText.printable(why.text()));
      }
      if (why.code() != GrpcCode.DEADLINE_EXCEEDED) {
        reached.add(failed.getKey());
      }
      reasons.append("\n  ").append(failed.getKey()).append(": ");
      reasons.append(
          why.code() == GrpcCode.UNAVAILABLE ? InspectionText.printable(why.text()) : EndpointAnswers.reason(why));
    }
    reached.stream().filter(endpoint -> !running.contains(endpoint)).forEach(running::add);
    return answers.received();
  }

  /// Lets the member of a preliminary plan read the data that the plan would install.
  private Message complete(String planner, byte[] plan) throws ToolException, IOException, InterruptedException {
    try (Session member = cluster.to(planner)) {
      for (long offset = -1; ; ) {
        ProtoWriter request = request(plan);
        request.flag(Pb.CommandRequest.WANTS_COMPARISON, true);
        addPart(request, offset);
        Message response = EndpointAnswers.askConnected(member, METHOD, request.toByteArray(), PLAN_LIMIT);
        if (response.number(Pb.CommandResponse.STATE) == Pb.CommandResponse.State.PLANNED) {
          return response;
        }
        offset = wantedOffset(response);
        show(response.text(Pb.CommandResponse.PROGRESS));
        awaitNextCall(offset < 0, "nothing has changed");
      }
    } catch (CallException e) {
      String reason = mayPass(e) ? planner + ": " + EndpointAnswers.reason(e) + "; repeat the command" : e.text();
      throw new ToolException(ExitStatus.ERROR, InspectionText.printable(reason));
    }
  }

  /// @return -1 if the member needs no part of the snapshot
  private static long wantedOffset(Message response) throws WireFormatException {
    boolean needsData = response.number(Pb.CommandResponse.STATE) == Pb.CommandResponse.State.NEEDS_DATA;
    return needsData ? response.number(Pb.CommandResponse.OFFSET) : -1;
  }

  private void addPart(ProtoWriter request, long offset) throws ToolException, IOException {
    if (offset >= 0 && snapshot != null) {
      request.number(Pb.CommandRequest.OFFSET, offset);
      request.bytes(Pb.CommandRequest.DATA, snapshot.partAt(offset));
      show("sending the snapshot: " + 10 * (10 * offset / snapshot.databaseBytes()) + "%");
    }
  }

  private void awaitNextCall(boolean pauses, String ifStalled) throws ToolException, InterruptedException {
    if (System.nanoTime() - progressNanos > STALL_LIMIT.toNanos()) {
      throw new ToolException(ExitStatus.ERROR, "no progress for ten minutes; " + ifStalled);
    } else if (pauses) {
      Thread.sleep(POLL);
    }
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
        addPart(request, offset);
        try {
          Message response = EndpointAnswers.askConnected(member, METHOD, request.toByteArray(), STEP_LIMIT);
          long state = response.number(Pb.CommandResponse.STATE);
          offset = wantedOffset(response);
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
        awaitNextCall(offset < 0 && !isReported, "the same command waits again");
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
    if (!next.isEmpty() && shownLines.add(next)) {
      progressNanos = System.nanoTime();
      call.err().line(InspectionText.printable(next)).flush();
    }
  }
}

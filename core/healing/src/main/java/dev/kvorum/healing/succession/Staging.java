package dev.kvorum.healing.succession;

import dev.kvorum.api.clusterpb.CommandRequest;
import dev.kvorum.api.clusterpb.CommandResponse;
import dev.kvorum.api.healingpb.MemberState;
import dev.kvorum.api.healingpb.Plan;
import dev.kvorum.env.Cancellable;
import dev.kvorum.env.Loop;
import dev.kvorum.healing.join.StartupLinks;
import dev.kvorum.state.StateInventory;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Receives and reads the [StagedData] of one plan at a time, while its operator keeps asking. Owned by the loop of
/// [CommandService].
final class Staging {
  /// After this time without a call, another plan may take the place of the one that is being read.
  private static final long ABANDON_NANOS = TimeUnit.SECONDS.toNanos(20);
  /// For so long the data stays on the disk, so that the operator can read the plan and add `--yes`.
  private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(10);

  private final DataCheck check;
  private final StartupLinks links;
  private final Loop loop;
  private Cancellable expiry = () -> {};
  private @Nullable Background<Optional<StateInventory>> reading;
  private long readPlanId;
  private long askedNanos;

  Staging(DataCheck check, StartupLinks links, Loop loop) {
    this.check = check;
    this.links = links;
    this.loop = loop;
  }

  /// Takes the part of a snapshot that the request has.
  ///
  /// @return what the operator is told as long as the plan cannot go on, or null
  CommandResponse.@Nullable Builder receive(Plan plan, CommandRequest request) throws IOException {
    long nowNanos = check.world().clock().nanos();
    if (reading != null && readPlanId != Lineages.idOf(plan)) {
      if (nowNanos - askedNanos < ABANDON_NANOS && !reading.await(links, 0)) {
        return ProgressRules.running("waiting for the plan of another command");
      }
      abandon();
    }
    askedNanos = nowNanos;
    expiry.cancel();
    expiry = loop.schedule(KEEP_NANOS, this::discard);
    StagedData staged = new StagedData(check.world().disk(), check.config(), plan);
    if (!staged.isSnapshot() || reading != null) {
      return null;
    }
    try {
      long offset = staged.append(request.getOffset(), request.getData());
      boolean isComplete = offset == request.getCommand().getSnapshotBytes();
      return isComplete
          ? null
          : CommandResponse.newBuilder().setState(CommandResponse.State.NEEDS_DATA).setOffset(offset);
    } catch (IOException e) {
      discard();
      throw e;
    }
  }

  /// Reads the data in the background, after [#receive].
  ///
  /// @return the work, which may have ended
  Background<Optional<StateInventory>> read(Planner.Planned planned) {
    if (reading == null) {
      readPlanId = Lineages.idOf(planned.plan());
      List<MemberState> members = planned.survey().reached();
      reading =
          new Background<>(check.world(), "plan-data", progress -> check.stage(planned.plan(), members, progress));
    }
    return reading;
  }

  /// Leaves the data to the founder.
  void abandon() {
    expiry.cancel();
    if (reading != null) {
      reading.abandon();
      reading = null;
    }
  }

  void discard() {
    abandon();
    try {
      StagedData.discardAll(check.world().disk(), check.config());
    } catch (IOException e) {
      // the next start discards it
    }
  }
}

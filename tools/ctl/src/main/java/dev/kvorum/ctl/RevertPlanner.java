package dev.kvorum.ctl;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyValue;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Decides and shows what `revert` does with each key.
///
/// It compares three versions of a key: the *target* at `--to`, the *undone* version at `--through`, and the current
/// one. A key is written only if the undone version is still current. A key that already has the target's content needs
/// no write, so an interrupted revert can be repeated.
final class RevertPlanner {
  private static final int CACHED_LEASES_MAX = 10_000;

  private final KeyHistory history;
  private final RevertOptions options;
  private final UndoDisplay display;
  private final RevertPlan plan;
  private final Map<Long, Boolean> leaseExists = new HashMap<>();
  /// The revisions of the values that the plan overwrites or deletes.
  private final LongSummaryStatistics lost = new LongSummaryStatistics();
  /// The changes of another cluster cannot be undone here, so by default only its missing keys are written.
  private boolean onlyCreates;

  private long to;
  /// 0 if all later changes are undone, or if only keys are created.
  private long through;
  private long deletions;
  private long changedLater;
  private long withoutLease;

  RevertPlanner(KeyHistory history, RevertOptions options, UndoDisplay display, RevertPlan plan) {
    this.history = history;
    this.options = options;
    this.display = display;
    this.plan = plan;
  }

  void plan() throws ToolException, IOException, InterruptedException {
    to = history.revisionAt(options.to());
    if (options.through() != null) {
      through = history.revisionAt(options.through());
      if (through < to) {
        throw new ArgumentsException("--through must be after --to");
      }
    }
    Long replacement = options.replacementLease();
    if (replacement != null && isGone(replacement)) {
      throw new ToolException(ExitStatus.ERROR, "--replace-lease: " + EtcdError.LEASE_NOT_FOUND.message());
    }
    KeyCursor targets = history.keysAt(to);
    onlyCreates = options.undoesFirstChange() && history.isOfAnotherCluster();
    if (options.undoesFirstChange() && !onlyCreates) {
      through = firstChange();
    }
    KeyCursor undone = through == 0 ? new KeyCursor(() -> null) : history.keysAt(through);
    KeyCursor currents = history.currentKeys();
    Bytes key = KeyCursor.lowestKey(targets, undone, currents);
    while (key != null) {
      KeyValue current = currents.take(key);
      decide(key, targets.take(key), options.undoesAll() ? current : undone.take(key), current);
      key = KeyCursor.lowestKey(targets, undone, currents);
    }
  }

  private long firstChange() throws ToolException, IOException, InterruptedException {
    List<HistoryEntry> found = new ArrayList<>();
    history.changes(
        to + 1,
        history.lastRevision(),
        entry -> {
          if (entry instanceof HistoryEntry.Change change && !options.selects(change.keyValue().key())) {
            return true;
          }
          found.add(entry);
          return false;
        });
    if (found.isEmpty()) {
      return history.lastRevision();
    }
    return switch (found.getFirst()) {
      case HistoryEntry.Change change -> change.revision();
      case HistoryEntry.Gap gap ->
          throw new ToolException(
              ExitStatus.ERROR,
              "the changes of " + revisions(gap.from(), gap.to()) + " are not available, so the first change after "
                  + to + " is unknown; give --through with a later revision, or --through now");
    };
  }

  /// Null stands for an absent key.
  private void decide(Bytes key, @Nullable KeyValue target, @Nullable KeyValue undone, @Nullable KeyValue current)
      throws ToolException, IOException, InterruptedException {
    history.checkSameCluster(to, target, current);
    if (!options.selects(key)) {
      return;
    }
    // Without --through, each remaining difference is reported, because the mistake may span more revisions.
    boolean isUnaffected = !options.undoesFirstChange() && KeyValues.haveSameContent(target, undone);
    if (isUnaffected || (onlyCreates && target == null) || KeyValues.haveSameContent(target, current)) {
      return;
    }
    KeyValue wanted = target == null ? null : withReplacedLease(target);
    if (KeyValues.haveSameContent(wanted, current)) {
      return;
    }
    if (!Objects.equals(undone, current)) {
      changedLater++;
      String reason = current == null ? "deleted later" : "written later, at revision " + current.modRevision();
      display.skipped(key, onlyCreates ? "has another value in this cluster" : reason);
    } else if (wanted != null && isGone(wanted.lease())) {
      withoutLease++;
      display.skipped(key, "its lease " + HexFormat.of().toHexDigits(wanted.lease()) + " is gone");
    } else {
      add(key, wanted, current);
    }
  }

  private void add(Bytes key, @Nullable KeyValue wanted, @Nullable KeyValue current) throws IOException {
    display.difference(current, wanted);
    long modRevision = current == null ? 0 : current.modRevision();
    if (current != null) {
      lost.accept(modRevision);
    }
    if (wanted == null) {
      deletions++;
      plan.add(new RevertPlan.Write(key, modRevision, true, Bytes.EMPTY, 0), false);
    } else {
      boolean grows = current == null || wanted.value().size() > current.value().size();
      plan.add(new RevertPlan.Write(key, modRevision, false, wanted.value(), wanted.lease()), grows);
    }
  }

  private KeyValue withReplacedLease(KeyValue old) throws ToolException, IOException, InterruptedException {
    Long lease = options.replacementLease();
    return lease != null && isGone(old.lease())
        ? new KeyValue(old.key(), old.value(), old.createRevision(), old.modRevision(), old.version(), lease)
        : old;
  }

  /// Does not ask for the lease's keys, which the user may have no permission to read.
  private boolean isGone(long lease) throws ToolException, IOException, InterruptedException {
    if (lease == 0) {
      return false;
    }
    Boolean exists = leaseExists.get(lease);
    if (exists == null) {
      ProtoWriter request = LeaseCommands.request(lease);
      exists = history.session().ask("Lease/LeaseTimeToLive", request).number(Pb.LeaseTimeToLiveResponse.TTL) >= 0;
      if (leaseExists.size() == CACHED_LEASES_MAX) {
        leaseExists.clear();
      }
      leaseExists.put(lease, exists);
    }
    return !exists;
  }

  long skipped() {
    return changedLater + withoutLease;
  }

  void summarize(Output err) {
    if (plan.size() + skipped() == 0) {
      err.line(options.match() == null ? "Nothing to revert." : "Nothing to revert among the keys that match.").flush();
      return;
    }
    String end = options.undoesAll() ? "now" : Long.toString(through);
    String goal =
        onlyCreates
            ? "copy the missing keys of revision " + to
            : "undo the changes after revision " + to + " through " + end;
    err.line(
        "Plan to " + goal + ": create "
            + (plan.size() - lost.getCount()) + ", overwrite " + (lost.getCount() - deletions) + ", delete " + deletions
            + ", skip " + skipped() + ".");
    if (lost.getCount() > 0) {
      err.line(
          "This discards what was written to " + UndoDisplay.keyCount(lost.getCount()) + " at "
              + revisions(lost.getMin(), lost.getMax()) + " (the lines marked with -).");
    }
    if (changedLater > 0 && !onlyCreates) {
      err.line(
          "Later changes of " + UndoDisplay.keyCount(changedLater)
              + " are kept. To undo them too, give --through with a later revision, or --through now.");
    }
    if (withoutLease > 0) {
      err.line("To restore keys whose lease is gone, give --replace-lease with a new lease, or with 0 for no lease.");
    }
    err.flush();
  }

  private static String revisions(long first, long last) {
    return first == last ? "revision " + first : "revisions " + first + " to " + last;
  }
}

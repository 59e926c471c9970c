package dev.kvorum.ctl;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.Get;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Predicate;

/// Reads the past changes of a key range from the server, with a watch that ends at a given revision.
///
/// A server answers a progress request only after it has sent all past events, and otherwise drops the request. So the
/// request is repeated until a response shows the end.
final class ServerChanges {
  private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(50);
  private static final CallOptions NOT_RESUMED =
      new CallOptions(null, Map.of("hasleader", "true", "kvorum-resumes", "false"));

  private final Session session;
  private final Etcd etcd;
  private final KeyRange range;
  private final ServerTimes times;
  private final Predicate<HistoryEntry> visitor;
  private long nextRevision;
  private boolean isStopped;

  /// @param visitor returns whether to go on
  ServerChanges(Session session, Etcd etcd, KeyRange range, ServerTimes times, Predicate<HistoryEntry> visitor) {
    this.session = session;
    this.etcd = etcd;
    this.range = range;
    this.times = times;
    this.visitor = visitor;
  }

  /// @param to included; not above the server's revision
  void read(long from, long to) throws ToolException, IOException, InterruptedException {
    nextRevision = from;
    while (!isStopped && nextRevision <= to) {
      try (CallStream stream = session.stream("Watch/Watch", NOT_RESUMED)) {
        stream.send(createRequest());
        readUntilCanceled(stream, to);
      } catch (CallException e) {
        throw Session.refused(e);
      }
    }
  }

  private byte[] createRequest() {
    ProtoWriter request = new ProtoWriter(64);
    int create = request.open(Pb.WatchRequest.CREATE_REQUEST);
    request.bytes(Pb.WatchCreateRequest.KEY, range.key().toByteArray());
    request.bytes(Pb.WatchCreateRequest.RANGE_END, range.end().toByteArray());
    request.number(Pb.WatchCreateRequest.START_REVISION, nextRevision);
    request.flag(Pb.WatchCreateRequest.FRAGMENT, true); // etcd puts up to 1,000 revisions of any size into a response
    request.close(create);
    return request.toByteArray();
  }

  private void readUntilCanceled(CallStream stream, long to)
      throws CallException, ToolException, IOException, InterruptedException {
    while (!isStopped && nextRevision <= to) {
      Message response = nextResponse(stream);
      if (response.number(Pb.WatchResponse.COMPACT_REVISION) != 0) {
        visitGap(response.number(Pb.WatchResponse.COMPACT_REVISION), to);
        return;
      }
      if (response.truth(Pb.WatchResponse.CANCELED)) {
        if (session.calls().renewToken(response.text(Pb.WatchResponse.CANCEL_REASON))) {
          return;
        }
        throw new ToolException(ExitStatus.ERROR, response.text(Pb.WatchResponse.CANCEL_REASON));
      }
      if (!response.truth(Pb.WatchResponse.CREATED)) {
        visitEvents(response, to);
      }
    }
  }

  private Message nextResponse(CallStream stream) throws CallException, ToolException, InterruptedException {
    for (long left = etcd.timeout().dividedBy(PROGRESS_INTERVAL); left > 0; left--) {
      try {
        byte[] response = stream.next(PROGRESS_INTERVAL);
        if (response == null) {
          throw new ToolException(ExitStatus.ERROR, "the server has ended the watch before revision " + nextRevision);
        }
        return new Message(response);
      } catch (CallException e) {
        if (e.code() != GrpcCode.DEADLINE_EXCEEDED) {
          throw e;
        }
        session.display().out().flush();
        ProtoWriter progress = new ProtoWriter(8);
        progress.close(progress.open(Pb.WatchRequest.PROGRESS_REQUEST));
        stream.send(progress.toByteArray());
      }
    }
    throw new ToolException(
        ExitStatus.ERROR,
        "timed out waiting for the changes from revision " + nextRevision
            + "; raise --command-timeout, or connect to a member instead of a proxy");
  }

  private void visitEvents(Message response, long to) throws ToolException, IOException, InterruptedException {
    long reached = response.header().number(Pb.ResponseHeader.REVISION);
    for (Message event : response.messages(Pb.WatchResponse.EVENTS)) {
      KeyValue keyValue = KeyValues.decode(event.message(Pb.Event.KV));
      reached = keyValue.modRevision();
      if (reached <= to) {
        visit(new HistoryEntry.Change(event.truth(Pb.Event.TYPE), keyValue, times.of(reached)));
      }
    }
    nextRevision = Math.max(nextRevision, response.truth(Pb.WatchResponse.FRAGMENT) ? reached : reached + 1);
  }

  /// For a single key, the put that has survived the compaction follows the gap.
  private void visitGap(long compactRevision, long to) throws ToolException, IOException, InterruptedException {
    long end = Math.min(to, compactRevision - 1);
    visit(new HistoryEntry.Gap(nextRevision, end, "compacted on the server; --backup-url reads a backup"));
    if (range.end().isEmpty()) {
      for (KeyValue kept : etcd.keys().run(Get.of(range).atRevision(compactRevision)).keyValues()) {
        if (nextRevision <= kept.modRevision() && kept.modRevision() <= end) {
          visit(new HistoryEntry.Change(false, kept, times.of(kept.modRevision())));
        }
      }
    }
    nextRevision = end + 1;
  }

  private void visit(HistoryEntry entry) {
    isStopped = isStopped || !visitor.test(entry);
  }
}

package dev.kvorum.ctl;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// One watch: shows what comes, and goes on at the next revision when its member fails or has no leader.
final class Watcher {
  private static final long AGAIN_MILLIS = 100;
  /// With several endpoints, the watch ends if members have answered only `no leader` for this long.
  private static final long NO_LEADER_NANOS_MAX = TimeUnit.SECONDS.toNanos(15);
  private static final long WATCH_ID = 1;

  private final Session session;
  private final Invocation options;
  private final KeyRange range;
  private final List<String> child;
  private long nextRevision;
  private final RestoreCheck restoreCheck;
  private final ProgressRequests progress = new ProgressRequests();
  /// Null while the watch's member has a leader.
  private @Nullable Long noLeaderSinceNanos;

  /// @param options has the flags of `watch`
  /// @param child a command to run for each event; empty for none
  Watcher(Session session, Invocation options, KeyRange range, List<String> child) {
    this.session = session;
    this.options = options;
    this.range = range;
    this.child = child;
    this.nextRevision = options.number("rev");
    this.restoreCheck = new RestoreCheck(session, range);
  }

  /// Returns when a server has ended the watch.
  void run() throws ToolException, IOException, InterruptedException {
    try (progress) {
      watchUntilCanceled();
    }
  }

  private void watchUntilCanceled() throws ToolException, IOException, InterruptedException {
    while (true) {
      try (CallStream opened = session.stream("Watch/Watch", Session.WITH_LEADER)) {
        opened.send(creation());
        progress.sendOn(opened);
        for (byte[] next = opened.next(); next != null; next = opened.next()) {
          Message response = new Message(next);
          if (response.truth(Pb.WatchResponse.CANCELED)
              && session.calls().renewToken(response.text(Pb.WatchResponse.CANCEL_REASON))) {
            break;
          }
          if (!take(response)) {
            return;
          }
        }
      } catch (CallException e) {
        if (Session.isAtLogin(e)) {
          throw Session.refused(e);
        }
        if (Session.isFinal(e) || e.text().equals(EtcdError.NO_LEADER.message()) && !triesAnotherMember()) {
          canceled(Session.refused(e).text(), null);
          return;
        }
      }
      TimeUnit.MILLISECONDS.sleep(AGAIN_MILLIS);
    }
  }

  private boolean triesAnotherMember() {
    long nowNanos = System.nanoTime();
    long sinceNanos = noLeaderSinceNanos == null ? nowNanos : noLeaderSinceNanos;
    noLeaderSinceNanos = sinceNanos;
    return session.endpoints().size() > 1 && nowNanos - sinceNanos < NO_LEADER_NANOS_MAX;
  }

  private byte[] creation() {
    ProtoWriter request = new ProtoWriter(64);
    int create = request.open(Pb.WatchRequest.CREATE_REQUEST);
    request.bytes(Pb.WatchCreateRequest.KEY, range.key());
    request.bytes(Pb.WatchCreateRequest.RANGE_END, range.end());
    request.number(Pb.WatchCreateRequest.START_REVISION, nextRevision);
    request.flag(Pb.WatchCreateRequest.PROGRESS_NOTIFY, options.truth("progress-notify"));
    request.flag(Pb.WatchCreateRequest.PREV_KV, options.truth("prev-kv"));
    request.number(Pb.WatchCreateRequest.WATCH_ID, WATCH_ID);
    request.close(create);
    return request.toByteArray();
  }

  /// Requests a progress notification for this watch.
  void askForProgress() {
    progress.requestForUser();
  }

  /// @return false when nothing more comes
  private boolean take(Message response) throws ToolException, IOException, InterruptedException {
    long revision = response.header().number(Pb.ResponseHeader.REVISION);
    if (response.truth(Pb.WatchResponse.CANCELED)) {
      boolean isCompacted = response.number(Pb.WatchResponse.COMPACT_REVISION) != 0;
      canceled(
          isCompacted ? EtcdError.COMPACTED.message() : reason(response.text(Pb.WatchResponse.CANCEL_REASON)),
          isCompacted ? response : null);
      return false;
    }
    if (response.truth(Pb.WatchResponse.CREATED)) {
      return created(response);
    }
    List<Message> events = response.messages(Pb.WatchResponse.EVENTS);
    long reached = events.isEmpty() ? revision : events.getLast().message(Pb.Event.KV).number(Pb.KeyValue.MOD_REVISION);
    nextRevision = Math.max(nextRevision, reached + 1);
    restoreCheck.reached(reached);
    if (events.isEmpty() && !progress.takeUserRequest() && !options.truth("progress-notify")) {
      return true;
    }
    Output out = session.display().out();
    synchronized (out) {
      if (events.isEmpty()) {
        out.line("progress notify: " + revision);
      }
      show(response, events);
      out.flush();
    }
    if (!child.isEmpty()) {
      for (Message event : events) {
        runChild(revision, event);
      }
    }
    return true;
  }

  /// @return false when the watch cannot continue in this cluster
  private boolean created(Message response) throws ToolException, IOException, InterruptedException {
    Message header = response.header();
    if (restoreCheck.isRestored(header)) {
      canceled("the cluster was restored from a backup or replaced", null);
      return false;
    }
    if (nextRevision == 0) {
      nextRevision = header.number(Pb.ResponseHeader.REVISION) + 1;
      restoreCheck.reached(header.number(Pb.ResponseHeader.REVISION));
    }
    noLeaderSinceNanos = null;
    // With --progress-notify the server reports progress by itself. etcd's grpc-proxy, which assigns its own watch
    // IDs, only logs an error for a progress request.
    progress.requestPeriodically(!options.truth("progress-notify")
        && response.number(Pb.WatchResponse.WATCH_ID) == WATCH_ID);
    return true;
  }

  private static String reason(String given) {
    return given.isEmpty() ? EtcdError.FUTURE_REV.message() : given;
  }

  /// @param response as it came; null when it was never there
  private void canceled(String why, @Nullable Message response) throws ToolException, WireFormatException {
    options.err().line("watch was canceled (" + why + ")");
    options.err().flush();
    if (response != null) {
      show(response, List.of());
    }
  }

  private void show(Message response, List<Message> events) throws ToolException, WireFormatException {
    Display display = session.display();
    switch (display.format()) {
      case SIMPLE -> {
        Pairs pairs = Pairs.of(display);
        for (Message event : events) {
          display.out().line(type(event));
          if (event.messageOrNull(Pb.Event.PREV_KV) != null) {
            pairs.show(event.message(Pb.Event.PREV_KV));
          }
          pairs.show(event.message(Pb.Event.KV));
        }
      }
      case FIELDS -> {
        Fields fields = display.fields();
        fields.header(response);
        for (Message event : events) {
          fields.bare("Type", type(event));
          if (event.messageOrNull(Pb.Event.PREV_KV) != null) {
            fields.pair("Prev", event.message(Pb.Event.PREV_KV));
          }
          fields.pair("", event.message(Pb.Event.KV));
        }
      }
      case JSON -> showJson(display.json(), response, events);
      case PROTOBUF -> display.out().bytes(withoutId(response));
      case TABLE -> throw display.unsupported();
    }
  }

  private static String type(Message event) throws WireFormatException {
    return event.number(Pb.Event.TYPE) == 0 ? "PUT" : "DELETE";
  }

  /// Under the names that the fields have in Go's client, which are not those of the message.
  private static void showJson(Json json, Message response, List<Message> events) throws WireFormatException {
    json.begin('{').name("Header").message(Shape.HEADER, response.header()).name("Events");
    if (events.isEmpty()) {
      json.bare("null");
    } else {
      json.begin('[');
      for (Message event : events) {
        json.message(Shape.EVENT, event);
      }
      json.end(']');
    }
    json.number("CompactRevision", response.number(Pb.WatchResponse.COMPACT_REVISION))
        .truth("Canceled", response.truth(Pb.WatchResponse.CANCELED))
        .truth("Created", response.truth(Pb.WatchResponse.CREATED))
        .text("CancelReason", response.text(Pb.WatchResponse.CANCEL_REASON))
        .end('}')
        .line();
  }

  /// Go's client does not keep the watch's id.
  private static byte[] withoutId(Message response) throws WireFormatException {
    ProtoWriter copy = new ProtoWriter(256);
    copy.splice(Pb.WatchResponse.HEADER, response.header().content());
    copy.flag(Pb.WatchResponse.CREATED, response.truth(Pb.WatchResponse.CREATED));
    copy.flag(Pb.WatchResponse.CANCELED, response.truth(Pb.WatchResponse.CANCELED));
    copy.number(Pb.WatchResponse.COMPACT_REVISION, response.number(Pb.WatchResponse.COMPACT_REVISION));
    for (Message event : response.messages(Pb.WatchResponse.EVENTS)) {
      copy.splice(Pb.WatchResponse.EVENTS, event.content());
    }
    return copy.toByteArray();
  }

  private void runChild(long revision, Message event) throws ToolException, WireFormatException, InterruptedException {
    ChildCommand.Ending ending =
        ChildCommand.run(
            child,
            Map.of(
                "ETCD_WATCH_REVISION", Long.toString(revision),
                "ETCD_WATCH_EVENT_TYPE", GoText.quote(type(event)),
                "ETCD_WATCH_KEY", GoText.quote(event.message(Pb.Event.KV).text(Pb.KeyValue.KEY)),
                "ETCD_WATCH_VALUE", GoText.quote(event.message(Pb.Event.KV).text(Pb.KeyValue.VALUE))));
    if (!ending.failure().isEmpty()) {
      options.err().line("command " + ChildCommand.quote(child) + " error (" + ending.failure() + ")");
      throw new ToolException(ExitStatus.ERROR, "");
    }
  }
}

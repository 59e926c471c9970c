package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The times that a Kvorum member has recorded for its revisions. etcd and older releases have none.
final class ServerTimes {
  private static final String METHOD = "Keyspace/Times";
  private static final int PAGE_SIZE = 1_000;

  private final Session session;
  /// The last page, by the last revision of each entry.
  private final NavigableMap<Long, Entry> page = new TreeMap<>();
  /// The page has all known times of the revisions between these two.
  private long pageStart = 1;
  private long pageEnd;
  private boolean isAvailable = true;

  private record Entry(long firstRevision, ChangeTime time) {}

  /// The revision that was current at some time lies between these two, both included.
  ///
  /// @param highest `Long.MAX_VALUE` if the member has no revision that is known to be later
  record Bounds(long lowest, long highest) {}

  ServerTimes(Session session) {
    this.session = session;
  }

  /// Null if the time is unknown. Ascending revisions need few requests.
  @Nullable ChangeTime of(long revision) throws ToolException, WireFormatException, InterruptedException {
    if (revision < pageStart || revision > pageEnd) {
      readPage(revision);
    }
    Map.Entry<Long, Entry> found = page.ceilingEntry(revision);
    return found != null && found.getValue().firstRevision() <= revision ? found.getValue().time() : null;
  }

  private void readPage(long revision) throws ToolException, WireFormatException, InterruptedException {
    ProtoWriter request = new ProtoWriter(32);
    request.number(Pb.TimesRequest.REVISIONS, revision);
    request.number(Pb.TimesRequest.FOLLOWING, PAGE_SIZE);
    Message response = ask(request);
    page.clear();
    for (Message time : response.messages(Pb.TimesResponse.TIMES)) {
      ChangeTime bounds =
          new ChangeTime(time.number(Pb.RevisionTime.EARLIEST_MILLIS), time.number(Pb.RevisionTime.LATEST_MILLIS));
      page.put(
          time.number(Pb.RevisionTime.LAST_REVISION), new Entry(time.number(Pb.RevisionTime.FIRST_REVISION), bounds));
    }
    pageStart = revision;
    long newest = isAvailable ? response.header().number(Pb.ResponseHeader.REVISION) : Long.MAX_VALUE;
    pageEnd = page.isEmpty() ? newest : page.lastKey();
  }

  /// The member's clock, or that of this machine if the server has no times.
  long nowMillis() throws ToolException, WireFormatException, InterruptedException {
    long millis = askAnyEndpoint(new ProtoWriter(0)).number(Pb.TimesResponse.NOW_MILLIS);
    return isAvailable ? millis : System.currentTimeMillis();
  }

  /// Null if the server has no times.
  @Nullable Bounds revisionAt(long millis) throws ToolException, WireFormatException, InterruptedException {
    ProtoWriter request = new ProtoWriter(16);
    request.number(Pb.TimesRequest.TIME_MILLIS, Math.max(1, millis));
    Message response = askAnyEndpoint(request);
    long highest = response.number(Pb.TimesResponse.HIGHEST_REVISION);
    boolean isNewest = highest == response.header().number(Pb.ResponseHeader.REVISION);
    return isAvailable
        ? new Bounds(response.number(Pb.TimesResponse.LOWEST_REVISION), isNewest ? Long.MAX_VALUE : highest)
        : null;
  }

  /// Makes all later calls answer without the server.
  void disable() {
    isAvailable = false;
  }

  /// In a cluster that also has etcd members, this looks for a Kvorum member, which can take a while.
  private Message askAnyEndpoint(ProtoWriter request) throws ToolException, InterruptedException {
    try {
      return isAvailable ? session.inspect(METHOD, request) : Message.EMPTY;
    } catch (ToolException e) {
      if (e.status() != ExitStatus.BAD_FEATURE) {
        throw e;
      }
      isAvailable = false;
      return Message.EMPTY;
    }
  }

  private Message ask(ProtoWriter request) throws ToolException, InterruptedException {
    Message response = isAvailable ? session.inspectIfServed(METHOD, request) : null;
    isAvailable = response != null;
    return response == null ? Message.EMPTY : response;
  }
}

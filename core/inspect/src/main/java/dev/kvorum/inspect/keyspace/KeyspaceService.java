package dev.kvorum.inspect.keyspace;

import com.google.protobuf.ByteString;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.inspectpb.AccessRequest;
import dev.kvorum.api.inspectpb.AccessResponse;
import dev.kvorum.api.inspectpb.ChangesRequest;
import dev.kvorum.api.inspectpb.DifferencesRequest;
import dev.kvorum.api.inspectpb.KeyInterval;
import dev.kvorum.api.inspectpb.KeyVersion;
import dev.kvorum.api.inspectpb.SearchRequest;
import dev.kvorum.api.inspectpb.TimesRequest;
import dev.kvorum.api.inspectpb.TimesResponse;
import dev.kvorum.api.inspectpb.UsageRequest;
import dev.kvorum.api.inspectpb.VersionsRequest;
import dev.kvorum.api.inspectpb.VersionsResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.inspect.times.RevisionTimes;
import dev.kvorum.inspect.times.TimeRecorder;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.keys.KeyChange;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import java.util.List;

/// Serves `inspectpb.Keyspace`. Thread-safe.
public final class KeyspaceService {
  private static final int TIMES_MAX = 1_000;

  private final Inspection inspection;
  private final TimeRecorder recorder;

  public KeyspaceService(Inspection inspection, TimeRecorder recorder) {
    this.inspection = inspection;
    this.recorder = recorder;
  }

  public void usage(UsageRequest request, Caller caller, Reply<Encoded> reply) {
    inspection.read(
        caller,
        Inspection.toClient(caller, reply),
        view ->
            new UsagePage(request, inspection.local().world().clock())
                .read(view, readable(caller, request.getPrefix()))
                .setHeader(inspection.header(view))
                .build());
  }

  public void search(SearchRequest request, Caller caller, Reply<Encoded> reply) {
    inspection.readLast(
        caller,
        Inspection.toClient(caller, reply),
        view ->
            new SearchPage(request, inspection.local().world().clock())
                .read(view, readable(caller, request.getPrefix()))
                .setHeader(inspection.header(view))
                .build());
  }

  public void versions(VersionsRequest request, Caller caller, Reply<Encoded> reply) {
    inspection.read(caller, Inspection.toClient(caller, reply), view -> readVersions(view, request, caller));
  }

  private VersionsResponse readVersions(KvView view, VersionsRequest request, Caller caller) {
    Bytes key = Bytes.wrap(request.getKey().toByteArray());
    EtcdError refusal = key.isEmpty() ? EtcdError.EMPTY_KEY : inspection.rightsOf(caller).reading(KeyRange.single(key));
    if (refusal != null) {
      throw EtcdException.of(refusal);
    }
    int limit = Inspection.pageSize(request.getLimit());
    long newest = request.getBeforeRevision() > 0 ? request.getBeforeRevision() - 1 : view.currentRevision();
    List<KeyChange> changes = KeyChange.list(view, key, newest, limit + 1);
    RevisionTimes times = recorder.timesUpTo(view.currentRevision());
    return VersionsResponse.newBuilder()
        .setHeader(inspection.header(view))
        .addAllVersions(changes.stream().limit(limit).map(change -> version(change, times)).toList())
        .setMore(changes.size() > limit)
        .setCompactRevision(Math.max(0, view.compactRevision()))
        .build();
  }

  private static KeyVersion version(KeyChange change, RevisionTimes times) {
    KeyVersion.Builder version =
        KeyVersion.newBuilder()
            .setRevision(change.revision())
            .setIsDeletion(change.isDeletion())
            .setValueBytes(change.valueBytes());
    times.timeOf(change.revision()).ifPresent(version::setTime);
    return version.build();
  }

  public void changes(ChangesRequest request, Caller caller, Reply<Encoded> reply) {
    inspection.readLast(
        caller,
        Inspection.toClient(caller, reply),
        view ->
            new ChangesPage(request, view, readable(caller, request.getPrefix()))
                .read(recorder.timesUpTo(view.currentRevision()))
                .setHeader(inspection.header(view))
                .build());
  }

  public void differences(DifferencesRequest request, Caller caller, Reply<Encoded> reply) {
    inspection.read(
        caller,
        Inspection.toClient(caller, reply),
        view ->
            new DifferencesPage(request, view, inspection.local().world().clock())
                .read(readable(caller, request.getPrefix()))
                .setHeader(inspection.header(view))
                .build());
  }

  public void times(TimesRequest request, Caller caller, Reply<Encoded> reply) {
    inspection.read(caller, Inspection.toClient(caller, reply), view -> readTimes(view, request));
  }

  private TimesResponse readTimes(KvView view, TimesRequest request) {
    Inspection.bounded("the number of revisions", request.getRevisionsCount(), 0, TIMES_MAX);
    int following = Inspection.bounded("following", request.getFollowing(), 0, TIMES_MAX);
    RevisionTimes times = recorder.timesUpTo(view.currentRevision());
    TimesResponse.Builder response =
        TimesResponse.newBuilder()
            .setHeader(inspection.header(view))
            .setNowMillis(recorder.nowMillis())
            .addAllTimes(times.timesOf(request.getRevisionsList(), following));
    if (request.getTimeMillis() != 0) {
      RevisionTimes.Bounds bounds = times.revisionAt(request.getTimeMillis());
      response.setLowestRevision(bounds.lowest()).setHighestRevision(bounds.highest());
    }
    return response.build();
  }

  public void access(AccessRequest request, Caller caller, Reply<Encoded> reply) {
    PermissionCheck rights = inspection.rightsOf(caller);
    AccessResponse.Builder access =
        AccessResponse.newBuilder()
            .setHeader(inspection.header())
            .setAuthEnabled(inspection.local().state().rights().isEnabled());
    if (rights.signedIn() == null) {
      access.setUser(caller.login().user()).setIsRoot(rights.ruling() == null);
      rights.readableParts(KeyRange.all()).forEach(range -> access.addReadable(interval(range)));
      rights.writableParts(KeyRange.all()).forEach(range -> access.addWritable(interval(range)));
    }
    Inspection.toClient(caller, reply).complete(access.build());
  }

  private static KeyInterval interval(KeyRange range) {
    Bytes end = range.end();
    return KeyInterval.newBuilder()
        .setKey(ByteString.copyFrom(range.start().array()))
        .setRangeEnd(ByteString.copyFrom(end == null ? new byte[1] : end.array()))
        .build();
  }

  private List<KeyRange> readable(Caller caller, ByteString prefix) {
    return inspection.readable(caller, KeyRange.prefix(Bytes.wrap(prefix.toByteArray())));
  }
}

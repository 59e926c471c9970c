package dev.kvorum.inspect.coordination;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.inspectpb.WatcherInfo;
import dev.kvorum.api.inspectpb.WatchersRequest;
import dev.kvorum.api.inspectpb.WatchersResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.member.peer.PeerMethod;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.watch.WatcherScan;
import dev.kvorum.state.keys.KeyRange;
import java.util.Collection;
import java.util.Comparator;
import java.util.Objects;

/// Collects the watchers with the largest lag from the members.
final class WatcherList {
  private static final PeerMethod<WatchersRequest, WatchersResponse> METHOD =
      new PeerMethod<>("watchers", WatchersRequest.parser(), WatchersResponse.parser());
  private static final int PREFIX_BYTES_MAX = 4096;
  /// The largest page must fit into the answer of a peer.
  private static final int KEY_BYTES_MAX = 256;
  private static final Bytes NO_END = Bytes.wrap(new byte[1]);

  private final Inspection inspection;

  WatcherList(Inspection inspection) {
    this.inspection = inspection;
    inspection.local().answer(METHOD, this::listOwn);
  }

  void list(WatchersRequest request, Caller caller, Reply<WatchersResponse> reply) {
    int limit = Inspection.pageSize(request.getLimit());
    if (request.getPrefix().size() > PREFIX_BYTES_MAX) {
      throw Inspection.invalid("prefix must have at most " + PREFIX_BYTES_MAX + " bytes");
    }
    WatchersResponse.Builder merged = WatchersResponse.newBuilder().setHeader(inspection.header());
    inspection.ask(
        request.getMemberId(), METHOD, request, caller, answers -> reply.complete(merge(answers, limit, merged)));
  }

  private static WatchersResponse merge(
      Survey<WatchersResponse> answers, int limit, WatchersResponse.Builder merged) {
    Collection<WatchersResponse> all = answers.values().values();
    all.stream()
        .flatMap(each -> each.getWatchersList().stream())
        .sorted(Comparator.comparingLong(WatcherInfo::getLagRevisions).reversed())
        .limit(limit)
        .forEachOrdered(merged::addWatchers);
    return merged
        .setTotal(all.stream().mapToLong(WatchersResponse::getTotal).sum())
        .setLagging(all.stream().mapToLong(WatchersResponse::getLagging).sum())
        .addAllMissingMemberIds(answers.failures().keySet())
        .build();
  }

  private void listOwn(WatchersRequest request, Reply<WatchersResponse> reply) {
    try {
      Bytes prefix = Bytes.wrap(request.getPrefix().toByteArray());
      int limit = Inspection.pageSize(request.getLimit());
      inspection.local().clients().watchers(prefix, limit, found -> reply.complete(describe(found)));
    } catch (EtcdException invalid) {
      reply.refuse(invalid);
    }
  }

  private WatchersResponse describe(WatcherScan.Result found) {
    WatchersResponse.Builder own = WatchersResponse.newBuilder().setTotal(found.total()).setLagging(found.lagging());
    for (WatcherScan.Entry watcher : found.watchers()) {
      Bytes key = watcher.keys().start();
      Bytes end = rangeEnd(watcher.keys());
      own.addWatchers(
          WatcherInfo.newBuilder()
              .setMemberId(inspection.local().memberId())
              .setWatchId(watcher.id())
              .setKey(AnswerLimits.truncate(key, KEY_BYTES_MAX))
              .setRangeEnd(AnswerLimits.truncate(end, KEY_BYTES_MAX))
              .setIsTruncated(Math.max(key.size(), end.size()) > KEY_BYTES_MAX)
              .setClient(watcher.client())
              .setUser(AnswerLimits.user(watcher.user()))
              .setLagRevisions(watcher.lagRevisions())
              .setQueuedBytes(watcher.queuedBytes()));
    }
    return own.build();
  }

  private static Bytes rangeEnd(KeyRange keys) {
    return keys.isSingle() ? Bytes.EMPTY : Objects.requireNonNullElse(keys.end(), NO_END);
  }
}

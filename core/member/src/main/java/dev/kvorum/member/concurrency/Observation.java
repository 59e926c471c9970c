package dev.kvorum.member.concurrency;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.WatchResponse;
import dev.kvorum.api.mvccpb.Event;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.api.v3electionpb.LeaderResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.member.watch.WatchHub;
import org.jspecify.annotations.Nullable;

/// Streams the leader of an election, at the pace of the caller. Runs on the caller's loop.
final class Observation {
  private final InnerCalls calls;
  private final WatchHub watches;
  private final Queue queue;
  private final Caller caller;
  private final StreamReply<Encoded> reply;
  private @Nullable Changes changes;
  /// Whether the election has no leader and waits for the first candidate.
  private boolean isVacant;

  Observation(InnerCalls calls, WatchHub watches, Queue queue, Caller caller, StreamReply<Encoded> reply) {
    this.calls = calls;
    this.watches = watches;
    this.queue = queue;
    this.caller = caller;
    this.reply = reply;
  }

  void begin() {
    reply.onReady(
        () -> {
          if (reply.isCancelled()) {
            stop();
          } else if (changes != null) {
            changes.proceed();
          }
        });
    look();
  }

  private void look() {
    stop();
    calls.range(queue.oldest(), caller, this::found, this::refuse);
  }

  private void found(RangeResponse now) {
    long revision = now.getHeader().getRevision();
    isVacant = now.getKvsCount() == 0;
    if (isVacant) {
      follow(queue.prefix(), queue.end(), revision);
    } else {
      tell(now.getHeader(), now.getKvs(0));
      follow(keyOf(now.getKvs(0)), Bytes.EMPTY, revision);
    }
  }

  private static Bytes keyOf(KeyValue kv) {
    return Bytes.wrap(kv.getKey().toByteArray());
  }

  private void follow(Bytes key, Bytes rangeEnd, long revision) {
    stop();
    if (!reply.isCancelled()) {
      changes = new Changes(watches, caller, reply::isReady, this::told);
      changes.follow(0, key, rangeEnd, revision);
    }
  }

  private void told(WatchResponse response) {
    if (response.getCompactRevision() != 0) {
      look();
      return;
    }
    if (response.getCanceled()) {
      refuse(Changes.refusal(response));
      return;
    }
    for (Event event : response.getEventsList()) {
      if (event.getType() == Event.EventType.PUT) {
        ResponseHeader.Builder header = response.getHeader().toBuilder();
        tell(header.setRevision(event.getKv().getModRevision()).build(), event.getKv());
        if (isVacant) {
          isVacant = false;
          follow(keyOf(event.getKv()), Bytes.EMPTY, event.getKv().getModRevision());
          return;
        }
      } else if (!isVacant) {
        look();
        return;
      }
    }
  }

  private void tell(ResponseHeader header, KeyValue leader) {
    reply.next(Encoded.wrap(LeaderResponse.newBuilder().setHeader(header).setKv(leader).build().toByteArray()));
  }

  private void refuse(EtcdException why) {
    stop();
    reply.refuse(why);
  }

  private void stop() {
    Changes followed = changes;
    changes = null;
    if (followed != null) {
      followed.close();
    }
  }
}

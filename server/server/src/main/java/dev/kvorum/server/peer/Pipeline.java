package dev.kvorum.server.peer;

import dev.kvorum.raft.Message;
import dev.kvorum.raft.MessageType;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.wal.MessageCodec;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/// Sends messages to one member as separate POST requests, a few at a time. It is used while there is no stream, and
/// for peers that are not yet known as members.
///
/// Owned by the client's loop.
final class Pipeline {
  static final int REQUESTS_MAX = 4;
  private static final int MESSAGES_MAX = 64;
  private static final int ANSWER_BYTES_MAX = 64 << 10;

  private final LocalEnd local;
  private final long remote;
  private final PeerClient client;
  private final UrlPicker urls;
  private final PeerStatus status;
  private final Backlog waiting;
  private int underway;

  /// The last message of each type that Raft repeats by a timer. Earlier ones are not sent: after a cut they fill the
  /// queue, and each would take a request before the vote that ends the outage.
  private final Map<MessageType, Message> latest = new ConcurrentHashMap<>();

  Pipeline(LocalEnd local, long remote, PeerClient client, UrlPicker urls, PeerStatus status) {
    this.local = local;
    this.remote = remote;
    this.client = client;
    this.urls = urls;
    this.status = status;
    this.waiting = new Backlog(MESSAGES_MAX, local.waitingBytesMax());
  }

  /// Any thread. @return false when there is no room
  boolean offer(Message message) {
    if (isRepeated(message)) {
      latest.put(message.type(), message);
    }
    if (!waiting.add(Outgoing.of(message))) {
      return false;
    }
    try {
      client.loop().execute(this::post);
      return true;
    } catch (RejectedExecutionException stopped) {
      waiting.clear();
      return false;
    }
  }

  private static boolean isRepeated(Message message) {
    return message instanceof Message.Heartbeat
        || message instanceof Message.VoteRequest
        || message instanceof Message.VoteAnswer;
  }

  private void post() {
    while (underway < REQUESTS_MAX) {
      Outgoing next = waiting.poll();
      if (next == null) {
        return;
      }
      if (!isRepeated(next.message()) || next.message() == latest.get(next.message().type())) {
        underway++;
        post(next.message());
      }
    }
  }

  private void post(Message message) {
    GoUrl url = urls.pick();
    byte[] bytes = MessageCodec.encode(message);
    PeerRequest request =
        PeerRequest.post(url, "/raft", "application/protobuf", bytes).with(local.introduction());
    client
        .ask(request, local.settings().deadlines(), ANSWER_BYTES_MAX)
        .whenComplete(
            (answer, failure) -> {
              underway--;
              if (answer != null && PostOutcome.of(answer) == PostOutcome.TAKEN) {
                status.reached();
                local.metrics().peerSentBytes.labels(MemberIds.toHex(remote)).add(bytes.length);
              } else {
                lost(request, answer, failure);
              }
              post();
            });
  }

  private void lost(PeerRequest request, @Nullable PeerAnswer answer, @Nullable Throwable failure) {
    urls.failed(request.member());
    status.failed("write", "pipeline", answer != null ? PostOutcome.failure(answer, request) : failure);
    local.unreachable(remote);
    local.metrics().peerSentFailures.labels(MemberIds.toHex(remote)).increment();
    if (answer != null && PostOutcome.of(answer) == PostOutcome.REMOVED) {
      local.removed();
    }
  }

  void stop() {
    waiting.clear();
  }
}

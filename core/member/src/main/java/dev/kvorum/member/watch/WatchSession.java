package dev.kvorum.member.watch;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.env.Cancellable;
import dev.kvorum.member.request.ClientId;
import dev.kvorum.member.request.Login;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One watch stream, as its transport sees it.
///
/// The transport may call the public methods on any thread. When the outlet signals responses, it takes them with
/// [#poll] at the client's pace. The fields without a modifier belong to the watch loop.
public final class WatchSession {
  /// The transport stops reading above this many unhandled requests and unsent responses. A client that never reads
  /// cannot fill the memory.
  private static final int UNANSWERED_MAX = 256;

  private final WatchHub hub;
  private final AtomicInteger requests = new AtomicInteger();
  volatile ClientId client = ClientId.MEMBER;
  volatile @Nullable ResumingClient resumer;
  volatile @Nullable EtcdException status;
  volatile Runnable disconnect = () -> {};

  final Outbox outbox;
  final NavigableMap<Long, Watcher> watchers = new TreeMap<>();
  long nextId;
  /// Null until a watcher has asked for progress notifications.
  @Nullable Cancellable nextProgress;

  WatchSession(WatchHub hub, Outbox outbox) {
    this.hub = hub;
    this.outbox = outbox;
  }

  /// Sets the stream's client, before its first request.
  public void client(ClientId id) {
    client = id;
  }

  /// Sets the client's library, before the first request. Null if it is unknown.
  public void library(@Nullable ResumingClient library) {
    resumer = library;
  }

  /// Lets [#poll] cut messages at any byte, so that the transport holds only a small chunk for a slow client. Call it
  /// before the first request. A chunk refers to the arrays of its message, so the transport copies one that must wait.
  ///
  /// @param bytes the largest chunk; at least 128, so that the first chunk has all fields before the events
  public void sendInChunks(int bytes) {
    outbox.chunkBytes = bytes;
  }

  /// Sets what to do when memory is full, and this stream holds responses that the store cannot replace.
  ///
  /// @param disconnect runs on the watch loop; must not block
  public void whenMemoryIsNeeded(Runnable disconnect) {
    this.disconnect = disconnect;
  }

  /// Frees the memory of the queued events, as the hub does for the slowest streams when memory is full.
  public void evict() {
    hub.execute(() -> hub.eviction.evict(this));
  }

  /// Creates a watcher. The response comes through the outbox.
  ///
  /// @param login the watcher ends when this user loses read permission for its keys
  /// @param forbidden called if the user lacks that permission now; must not block
  public void create(WatchCreateRequest request, Login login, Consumer<EtcdException> forbidden) {
    ask(() -> hub.requests.create(this, request, login, forbidden));
  }

  public void create(WatchCreateRequest request, Login login) {
    create(request, login, why -> {});
  }

  /// As [#create], for an anonymous caller.
  public void create(WatchCreateRequest request) {
    create(request, Login.NOBODY);
  }

  /// Refuses a create request.
  public void refuse(EtcdException why) {
    ask(() -> hub.requests.refuse(this, Objects.requireNonNullElse(why.error(), EtcdError.PERMISSION_DENIED)));
  }

  /// An unknown id is ignored, as etcd does.
  public void cancel(long id) {
    ask(() -> hub.requests.cancel(this, id));
  }

  /// Asks for one progress response for the whole stream.
  public void progress() {
    ask(() -> hub.progress.reportForStream(this));
  }

  private void ask(Runnable request) {
    requests.incrementAndGet();
    hub.answer(this, request, requests::decrementAndGet);
  }

  /// Whether the transport may read another request. After false, check again after the outlet's signal or a [#poll].
  public boolean takesRequests() {
    return requests.get() + outbox.size() < UNANSWERED_MAX;
  }

  /// Prepares the end of the stream, if `library` can resume all its watchers unnoticed. The session then queues no
  /// more responses, and the transport must send the queued ones before it ends the stream.
  ///
  /// @param then runs on the watch loop, only if the stream is to end
  public void prepareResume(ResumingClient library, Runnable then) {
    hub.execute(() -> hub.endings.prepareResume(this, library, then));
  }

  /// Sets the [#status], after the responses to all earlier requests.
  public void end(EtcdException why) {
    hub.execute(() -> hub.endings.endStream(this, why));
  }

  /// The status with which the transport must end the stream after the last response; null while the stream goes on.
  public @Nullable EtcdException status() {
    return status;
  }

  /// Closes the stream and removes its watchers. A second call does nothing.
  public void close() {
    hub.execute(() -> hub.close(this));
  }

  /// The next response or chunk, or null when there is none now. Call it whenever the client has accepted the previous
  /// ones, until it returns null. Do not call it after [#close].
  public @Nullable Encoded poll() {
    return poll(outbox.chunkBytes == 0 ? Integer.MAX_VALUE : outbox.chunkBytes);
  }

  /// Like [#poll], with another size of the chunk. The conditions of [#sendInChunks] apply to it.
  public @Nullable Encoded poll(int bytesMax) {
    return outbox.poll(bytesMax);
  }

  /// The size of what is in memory of the next message.
  public int nextBytes() {
    QueuedResponse first = outbox.first();
    return first == null ? 0 : first.heldBytes();
  }

  /// The bytes that the last polled message still lacks. The next polls return them. Without [#sendInChunks], a chunk
  /// consists of whole fields, and the fragments of a response are never cut.
  public int missingBytes() {
    return outbox.missingBytes;
  }

  /// Whether the transport has taken all responses.
  public boolean isEmpty() {
    return outbox.size() == 0;
  }

  /// Whether the rest of a response is only in a view from before a compaction, whose db pages cannot be reused.
  public boolean keepsOldView() {
    return outbox.keepsOldView;
  }

  /// A copy of the watchers that have not ended.
  List<Watcher> active() {
    return watchers.values().stream().filter(watcher -> watcher.state != Watcher.State.IDLE).toList();
  }
}

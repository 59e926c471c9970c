package dev.kvorum.sim.backup;

import dev.kvorum.env.store.ObjectStore;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.world.Scheduler;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.SplittableRandom;

/// The store as one process sees it. A call takes time before and after its effect, so a kill can end it on either
/// side.
final class StoreConnection implements ObjectStore {
  static final long LATE_NANOS_MAX = 8_000_000_000L;

  private static final long SLOW_NANOS_MAX = 1_000_000_000;
  private static final long HANG_STEP_NANOS = 100_000_000;

  private final SimBackup backup;
  private final Node node;
  private final ContinuityJudge.Observer observer;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private long failures;
  private long overtakings;
  private boolean isOvertaken;
  private boolean isClosed;

  StoreConnection(
      SimBackup backup, Node node, ContinuityJudge.Observer observer, Scheduler scheduler, SplittableRandom random) {
    this.backup = backup;
    this.node = node;
    this.observer = observer;
    this.scheduler = scheduler;
    this.random = random;
  }

  /// The calls that the simulator has made fail, and those that may have missed an object which another member has
  /// deleted since the previous call.
  long causesOfFailure() {
    return failures + overtakings;
  }

  void otherMemberDeletes() {
    isOvertaken = true;
  }

  @Override
  public List<Item> list(String directory) throws IOException {
    if (directory.isEmpty()) {
      observer.listing();
      isOvertaken = false;
    }
    transmit("list " + directory);
    List<Item> items = backup.store().list(directory);
    transmit("listed");
    return items;
  }

  @Override
  public InputStream open(String name) throws IOException {
    transmit("open " + name);
    InputStream stored = backup.store().open(name);
    if (!backup.retention().damaged().contains(name)) {
      return stored;
    }
    failures++;
    byte[] bytes = stored.readAllBytes();
    return new ByteArrayInputStream(bytes, 0, bytes.length - 1);
  }

  @Override
  public void put(String name, long sizeHintBytes, Content content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    ContinuityJudge.Writer writer = observer.uploading();
    backup.uploads().add(name);
    content.writeTo(bytes);
    transmit("put " + name);
    failIf(!backup.uploads().remove(name), "the upload was discarded");
    StoreFault fault = backup.faultOf(node);
    failIf(fault == StoreFault.FULL, "the store is full");
    if (fault == StoreFault.DAMAGE && name.endsWith(".snapshot")) {
      backup.retention().damaged().add(name);
    }
    Runnable store = () -> backup.judge().put(name, bytes.toByteArray(), writer);
    if (fault == StoreFault.LATE_PUT) {
      scheduler.after(random.nextLong(LATE_NANOS_MAX), store);
    } else {
      store.run();
    }
    failIf(fault == StoreFault.LATE_PUT || fault == StoreFault.LOST_RESPONSE, "the request has timed out");
    transmit("stored");
  }

  /// In two parts, because a store does not delete several objects atomically or in order.
  @Override
  public void delete(List<String> names) throws IOException {
    transmit("delete " + names.size());
    backup.delete(this, names.stream().filter(name -> random.nextBoolean()).toList(), failures > 0);
    transmit("delete the rest");
    backup.delete(this, names, failures > 0);
  }

  @Override
  public void discardUploads(String directory) throws IOException {
    transmit("discard " + directory);
    backup.uploads().removeIf(name -> name.startsWith(directory));
  }

  @Override
  public void close() {
    isClosed = true;
  }

  private void transmit(String message) throws IOException {
    scheduler.trace().event(scheduler.now(), node.name(), "store: " + message);
    boolean isSlow = backup.faultOf(node) == StoreFault.SLOW;
    scheduler.sleep(random.nextLong(isSlow ? SLOW_NANOS_MAX : backup.plan().latencyNanos()));
    while (backup.faultOf(node) == StoreFault.HANG) {
      scheduler.sleep(HANG_STEP_NANOS);
    }
    overtakings += isOvertaken ? 1 : 0;
    isOvertaken = false;
    StoreFault fault = backup.faultOf(node);
    boolean isLost = fault == StoreFault.LOSS && random.nextInt(4) == 0;
    failIf(isClosed || isLost || fault == StoreFault.OUTAGE, "the store does not answer");
  }

  private void failIf(boolean fails, String reason) throws IOException {
    if (fails) {
      failures++;
      scheduler.trace().event(scheduler.now(), node.name(), "store: " + reason);
      throw new IOException(reason);
    }
  }
}

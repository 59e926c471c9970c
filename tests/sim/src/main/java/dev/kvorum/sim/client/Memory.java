package dev.kvorum.sim.client;

import dev.kvorum.env.Bytes;
import dev.kvorum.sim.model.Answer;
import dev.kvorum.sim.model.Operation;
import dev.kvorum.state.request.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// All responses that the clients of one run have received.
public final class Memory {
  /// In place of the number of a client.
  private static final int MEMBER = 100;

  private final List<Operation> operations = new ArrayList<>();
  private final List<Operation> serializable = new ArrayList<>();
  private final List<KeyHash> hashes = new ArrayList<>();
  private final List<Watching> watches = new ArrayList<>();
  private final List<Leasing> leases = new ArrayList<>();
  private final Map<Long, Operation> underWay = new TreeMap<>();
  private long tickets;

  /// The newest revision in the first `scanned` operations.
  private long newest = 1;

  private int scanned;

  /// One answer to HashKV.
  public record KeyHash(String member, long revision, long compactRevision, int hash) {}

  /// What must be linearizable.
  public List<Operation> operations() {
    return operations;
  }

  /// The same, including the requests in flight at the end of the run, which may have taken effect.
  public List<Operation> operationsAtTheEnd() {
    List<Operation> all = new ArrayList<>(operations);
    all.addAll(underWay.values());
    return all;
  }

  /// Records a compaction that a member may have proposed, unless a client has been told of its success.
  public void compactedByMember(long revision, long nowNanos) {
    if (operations.stream().noneMatch(each -> each.request() instanceof Request.Compact compact
        && compact.revision() == revision && each.isKnown() && !(each.answer() instanceof Answer.Refused))) {
      operations.add(Operation.unknown(MEMBER, new Request.Compact(revision, false), nowNanos));
    }
  }

  /// Records a request in flight, and returns the ticket for [#settle].
  long ask(int client, Request request, long nowNanos) {
    long ticket = tickets++;
    if (!isRead(request)) {
      underWay.put(ticket, Operation.unknown(client, request, nowNanos));
    }
    return ticket;
  }

  /// The request is no longer in flight.
  void settle(long ticket) {
    underWay.remove(ticket);
  }

  /// Reads that asked for any past state.
  public List<Operation> serializable() {
    return serializable;
  }

  public List<KeyHash> hashes() {
    return hashes;
  }

  public List<Watching> watches() {
    return watches;
  }

  /// Records a new watcher of one key, without options.
  Watching watching(Bytes key, long fromRevision) {
    String name = "short watch " + watches.size();
    watches.add(new Watching(name, key, Bytes.EMPTY, false, false, false, false, fromRevision));
    return watches.getLast();
  }

  public List<Leasing> leases() {
    return leases;
  }

  /// The newest revision in any response.
  public long newestRevision() {
    for (; scanned < operations.size(); scanned++) {
      Answer answer = operations.get(scanned).answer();
      if (answer != null) {
        newest = Math.max(newest, answer.revision());
      }
    }
    return newest;
  }

  void remember(Operation operation, boolean isSerializable) {
    (isSerializable ? serializable : operations).add(operation);
  }

  /// Whether `request` changes nothing, so that without an answer there is nothing to remember.
  static boolean isRead(Request request) {
    return request instanceof Request.Range || request instanceof Request.Txn txn && txn.readOnly();
  }
}

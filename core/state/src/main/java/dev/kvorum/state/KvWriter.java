package dev.kvorum.state;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvTxn;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.RangeOptions;
import dev.kvorum.state.keys.StoredKv;
import dev.kvorum.state.lease.Leases;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Executes the KV operations of one write transaction: first all checks, then all changes.
///
/// Every member checks the whole txn against the state before it, even if no client waits there and the ranges are not
/// read. A member that skipped the check of a range at a compacted revision would apply a txn that the others refuse
/// (etcd issue 18667). The member that answers reads only short ranges here, and leaves the others to [LateReads].
///
/// Source: etcd `server/etcdserver/txn/`.
final class KvWriter {
  private static final byte[][] NONE = {};

  private final KvTxn txn;
  private final Leases leases;
  private final boolean answered;
  private final KvReads reads;
  private final LateReads late = new LateReads();
  private int ranges;
  private int puts;
  private int deletes;
  private long putBytes;
  /// The number of reads in a txn's checks, before its first change.
  private int looked;

  /// @param answered whether a client waits for the response; if not, no data is kept for it
  KvWriter(KvTxn txn, Leases leases, boolean answered) {
    this.txn = txn;
    this.leases = leases;
    this.answered = answered;
    this.reads = KvReads.of(txn);
  }

  /// So far.
  KvUse use() {
    int txns = (looked > 1 ? 1 : 0) + (ranges + puts + deletes > 1 ? 1 : 0);
    return new KvUse(looked + ranges, puts, deletes, putBytes, txns);
  }

  /// The reads that the response still lacks.
  LateReads lateReads() {
    return late;
  }

  Response.Put put(Request.Put put) throws CorruptionException {
    byte[] previous = checkPut(put);
    return doPut(put, previous);
  }

  /// @return the key's present record, if the request needs it and there is one
  private byte @Nullable [] checkPut(Request.Put put) throws CorruptionException {
    if (put.lease() != 0 && !leases.contains(put.lease())) {
      throw EtcdException.of(EtcdError.LEASE_NOT_FOUND);
    }
    if (!put.readsPrevious()) {
      return null;
    }
    ranges++;
    byte[] previous = txn.get(put.key());
    if (previous == null && (put.ignoreValue() || put.ignoreLease())) {
      throw EtcdException.of(EtcdError.KEY_NOT_FOUND);
    }
    return previous;
  }

  private Response.Put doPut(Request.Put put, byte @Nullable [] previous) {
    Bytes value = put.value();
    long lease = put.lease();
    if (put.ignoreValue() || put.ignoreLease()) {
      // Absent here only where an earlier operation of the same txn deleted it, which we do not propose (see
      // TxnDeletedKeys), but etcd does. etcd panics then, on every member; we take what is absent for empty.
      StoredKv kept = previous == null ? null : StoredKv.decode(previous);
      if (put.ignoreValue()) {
        value = kept == null ? Bytes.EMPTY : kept.value();
      }
      if (put.ignoreLease()) {
        lease = kept == null || !leases.contains(kept.lease()) ? 0 : kept.lease();
      }
    }
    puts++;
    putBytes += put.key().size() + value.size();
    txn.put(put.key(), value, lease);
    return new Response.Put(txn.revision(), answered && put.prevKv() ? previous : null);
  }

  Response.DeleteRange deleteRange(Request.DeleteRange delete) throws CorruptionException {
    KeyRange keys = delete.keys();
    deletes++;
    ranges += delete.prevKv() ? 1 : 0;
    boolean isRead = answered && delete.prevKv();
    KvView before = isRead && !txn.isShort(keys) ? txn.view() : null;
    byte[][] previous = isRead && before == null ? txn.range(keys, RangeOptions.LATEST).kvs() : NONE;
    long deleted = txn.deleteRange(keys);
    Response.DeleteRange response = new Response.DeleteRange(txn.revision(), deleted, previous);
    if (before != null) {
      late.add(response, before, keys, RangeOptions.LATEST);
    }
    return response;
  }

  /// @throws EtcdException before anything was changed
  Response.Txn txn(Request.Txn request) throws CorruptionException {
    TxnPath path = TxnPath.evaluate(reads, request);
    ranges = path.guards();
    check(request, path.walk());
    looked = ranges;
    ranges = 0;
    return execute(request, path.walk());
  }

  private void check(Request.Txn request, TxnPath.Walk walk) throws CorruptionException {
    for (Op op : walk.succeeds() ? request.success() : request.failure()) {
      switch (op) {
        case Request.Range range -> reads.checkRevision(range.revision());
        case Request.Put put -> checkPut(put);
        case Request.Txn nested -> check(nested, walk);
        case Request.DeleteRange ignored -> {}
        case Request.Unset ignored -> {}
      }
    }
  }

  private Response.Txn execute(Request.Txn request, TxnPath.Walk walk) throws CorruptionException {
    boolean succeeded = walk.succeeds();
    List<Op> ops = succeeded ? request.success() : request.failure();
    List<Response.Op> responses = new ArrayList<>(ops.size());
    for (Op op : ops) {
      responses.add(switch (op) {
        case Request.Range range -> range(range);
        case Request.Put put -> doPut(put, put.readsPrevious() ? previous(put) : null);
        case Request.DeleteRange delete -> deleteRange(delete);
        case Request.Txn nested -> execute(nested, walk);
        case Request.Unset ignored -> Response.Nothing.INSTANCE;
      });
    }
    return new Response.Txn(txn.revision(), succeeded, responses);
  }

  private byte @Nullable [] previous(Request.Put put) throws CorruptionException {
    ranges++;
    return txn.get(put.key());
  }

  Response.Range range(Request.Range range) throws CorruptionException {
    ranges += answered ? 1 : 0;
    if (answered && (range.countOnly() && range.revision() == 0 || txn.isShort(range.keys()))) {
      return KvReader.response(txn.range(range.keys(), range.options()));
    }
    Response.Range placeholder = new Response.Range(txn.revision(), NONE, false, 0);
    if (answered) {
      late.add(placeholder, txn.view(), range.keys(), range.options());
    }
    return placeholder;
  }
}

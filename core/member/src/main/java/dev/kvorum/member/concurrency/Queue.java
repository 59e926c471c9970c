package dev.kvorum.member.concurrency;

import com.google.protobuf.ByteString;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.etcdserverpb.ResponseHeader;
import dev.kvorum.api.etcdserverpb.TxnResponse;
import dev.kvorum.api.mvccpb.KeyValue;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Caller;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.SortOrder;
import dev.kvorum.state.request.Request.SortTarget;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The keys under one name, oldest first.
///
/// @param prefix the name and a slash
record Queue(Bytes prefix) {
  /// The caller's key in a queue.
  ///
  /// @param revision at which it was created
  record Place(Queue queue, Bytes key, long revision) {
    Compare isKept() {
      return Compare.createRevision(key, Compare.Result.EQUAL, revision);
    }

    /// Deletes the key, unless it has been created again in the meantime.
    Request.Txn leaving() {
      return InnerCalls.txn(isKept(), List.of(Request.DeleteRange.of(key, Bytes.EMPTY)), List.of());
    }
  }

  /// @param before the caller's key, if it already existed
  /// @param isFirst whether the queue has no older key
  record Joined(Place place, ResponseHeader header, @Nullable KeyValue before, boolean isFirst) {}

  static Queue of(ByteString name) {
    return new Queue(joined(name.toByteArray(), "/"));
  }

  private static Bytes joined(byte[] begin, String end) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    all.writeBytes(begin);
    all.writeBytes(end.getBytes(StandardCharsets.US_ASCII));
    return Bytes.wrap(all.toByteArray());
  }

  /// The exclusive end of the queue's key range.
  Bytes end() {
    byte[] end = prefix.array().clone();
    end[end.length - 1]++;
    return Bytes.wrap(end);
  }

  Request.Range oldest() {
    return one(SortOrder.ASCEND, 0);
  }

  /// Reads the newest key that was created before `revision`.
  Request.Range before(long revision) {
    return one(SortOrder.DESCEND, revision - 1);
  }

  private Request.Range one(SortOrder order, long createdUpTo) {
    return new Request.Range(
        prefix, end(), 1, 0, order, SortTarget.CREATE, false, false, false, 0, 0, 0, createdUpTo);
  }

  /// Creates the key of `lease`, unless it exists.
  void join(
      long lease,
      Bytes value,
      InnerCalls calls,
      Caller caller,
      Consumer<Joined> then,
      Consumer<EtcdException> refuse) {
    Bytes key = joined(prefix.array(), lease < 0 ? "-" + Long.toHexString(-lease) : Long.toHexString(lease));
    Request.Txn txn =
        InnerCalls.txn(
            Compare.createRevision(key, Compare.Result.EQUAL, 0),
            List.of(new Request.Put(key, value, lease, false, false, false), oldest()),
            List.of(Request.Range.of(key, Bytes.EMPTY), oldest()));
    calls.txn(txn, caller, answer -> then.accept(joined(key, answer)), refuse);
  }

  private Joined joined(Bytes key, TxnResponse answer) {
    KeyValue before = answer.getSucceeded() ? null : answer.getResponses(0).getResponseRange().getKvs(0);
    long revision = before == null ? answer.getHeader().getRevision() : before.getCreateRevision();
    RangeResponse oldest = answer.getResponses(1).getResponseRange();
    boolean isFirst = oldest.getKvsCount() == 0 || oldest.getKvs(0).getCreateRevision() == revision;
    return new Joined(new Place(this, key, revision), answer.getHeader(), before, isFirst);
  }
}

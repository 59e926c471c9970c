package dev.kvorum.client;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import java.util.ArrayList;
import java.util.List;

/// The messages of etcd's `KV` service.
final class KeyMessages {
  private KeyMessages() {}

  static byte[] encode(Operation<?> operation) {
    ProtoWriter out = new ProtoWriter(128);
    write(out, operation);
    return out.toByteArray();
  }

  private static void write(ProtoWriter out, Operation<?> operation) {
    if (operation instanceof Get) {
      writeGet(out, (Get) operation);
    } else if (operation instanceof Put) {
      writePut(out, (Put) operation);
    } else if (operation instanceof Delete) {
      Delete delete = (Delete) operation;
      writeRange(out, delete.range());
      out.flag(Pb.DeleteRangeRequest.PREV_KV, delete.tellsPrevious());
    } else {
      writeTxn(out, (Txn) operation);
    }
  }

  /// A `DeleteRangeRequest` has the same two fields.
  private static void writeRange(ProtoWriter out, KeyRange range) {
    out.bytes(Pb.RangeRequest.KEY, range.key().array());
    out.bytes(Pb.RangeRequest.RANGE_END, range.end().array());
  }

  private static void writeGet(ProtoWriter out, Get get) {
    writeRange(out, get.range());
    out.number(Pb.RangeRequest.LIMIT, get.limit());
    out.number(Pb.RangeRequest.REVISION, get.revision());
    boolean isSorted = get.isDescending() || get.order() != Get.Order.KEY;
    out.number(Pb.RangeRequest.SORT_ORDER, get.isDescending() ? 2 : isSorted ? 1 : 0);
    out.number(Pb.RangeRequest.SORT_TARGET, get.order().ordinal());
    out.flag(Pb.RangeRequest.SERIALIZABLE, get.stale());
    out.flag(Pb.RangeRequest.KEYS_ONLY, get.detail() == Get.Detail.KEYS);
    out.flag(Pb.RangeRequest.COUNT_ONLY, get.detail() == Get.Detail.COUNT);
    out.number(Pb.RangeRequest.MIN_MOD_REVISION, get.window().minMod());
    out.number(Pb.RangeRequest.MAX_MOD_REVISION, get.window().maxMod());
    out.number(Pb.RangeRequest.MIN_CREATE_REVISION, get.window().minCreate());
    out.number(Pb.RangeRequest.MAX_CREATE_REVISION, get.window().maxCreate());
  }

  private static void writePut(ProtoWriter out, Put put) {
    Bytes value = put.value();
    boolean isSameLease = put.lease() == Put.SAME_LEASE;
    out.bytes(Pb.PutRequest.KEY, put.key().array());
    out.bytes(Pb.PutRequest.VALUE, value == null ? Bytes.EMPTY.array() : value.array());
    out.number(Pb.PutRequest.LEASE, isSameLease ? 0 : put.lease());
    out.flag(Pb.PutRequest.PREV_KV, put.tellsPrevious());
    out.flag(Pb.PutRequest.IGNORE_VALUE, value == null);
    out.flag(Pb.PutRequest.IGNORE_LEASE, isSameLease);
  }

  private static void writeTxn(ProtoWriter out, Txn txn) {
    for (Condition condition : txn.conditions()) {
      int open = out.open(Pb.TxnRequest.COMPARE);
      writeCondition(out, condition);
      out.close(open);
    }
    writeBranch(out, Pb.TxnRequest.SUCCESS, txn.success());
    writeBranch(out, Pb.TxnRequest.FAILURE, txn.failure());
  }

  private static void writeBranch(ProtoWriter out, int field, List<Operation<?>> operations) {
    for (Operation<?> operation : operations) {
      int open = out.open(field);
      int inner = out.open(operation instanceof Get ? Pb.RequestOp.REQUEST_RANGE
          : operation instanceof Put ? Pb.RequestOp.REQUEST_PUT
          : operation instanceof Delete ? Pb.RequestOp.REQUEST_DELETE_RANGE : Pb.RequestOp.REQUEST_TXN);
      write(out, operation);
      out.close(inner);
      out.close(open);
    }
  }

  private static void writeCondition(ProtoWriter out, Condition condition) {
    out.number(Pb.Compare.RESULT, condition.relation().ordinal());
    out.number(Pb.Compare.TARGET, condition.subject().ordinal());
    out.bytes(Pb.Compare.KEY, condition.range().key().array());
    int field = Pb.Compare.VERSION + condition.subject().ordinal(); // the operands are in the order of the subjects
    if (condition.operand() instanceof Bytes) {
      byte[] value = ((Bytes) condition.operand()).array();
      out.bytesAlways(field, value, 0, value.length);
    } else {
      out.numberAlways(field, (Long) condition.operand());
    }
    out.bytes(Pb.Compare.RANGE_END, condition.range().end().array());
  }

  /// The answer to `operation`.
  @SuppressWarnings("unchecked") // each operation names its result
  static <R extends Result> R decode(Operation<R> operation, ProtoReader in) throws WireFormatException {
    Result result =
        operation instanceof Get ? get(in, 0)
            : operation instanceof Put ? put(in, 0)
            : operation instanceof Delete ? delete(in, 0) : txn(in, 0);
    return (R) result;
  }

  /// @param outer the revision of the transaction it was part of: such answers may have none of their own
  private static GetResult get(ProtoReader in, long outer) throws WireFormatException {
    long revision = outer;
    List<KeyValue> found = new ArrayList<>();
    long count = 0;
    boolean more = false;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.RangeResponse.HEADER -> revision = revision(in, outer);
        case Pb.RangeResponse.KVS -> found.add(keyValue(in.message()));
        case Pb.RangeResponse.MORE -> more = in.flag();
        case Pb.RangeResponse.COUNT -> count = in.number();
        default -> in.skip();
      }
    }
    return new GetResult(revision, found, count, more);
  }

  private static PutResult put(ProtoReader in, long outer) throws WireFormatException {
    long revision = outer;
    KeyValue previous = null;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.PutResponse.HEADER -> revision = revision(in, outer);
        case Pb.PutResponse.PREV_KV -> previous = keyValue(in.message());
        default -> in.skip();
      }
    }
    return new PutResult(revision, previous);
  }

  private static DeleteResult delete(ProtoReader in, long outer) throws WireFormatException {
    long revision = outer;
    long deleted = 0;
    List<KeyValue> previous = new ArrayList<>();
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.DeleteRangeResponse.HEADER -> revision = revision(in, outer);
        case Pb.DeleteRangeResponse.DELETED -> deleted = in.number();
        case Pb.DeleteRangeResponse.PREV_KVS -> previous.add(keyValue(in.message()));
        default -> in.skip();
      }
    }
    return new DeleteResult(revision, deleted, previous);
  }

  private static TxnResult txn(ProtoReader in, long outer) throws WireFormatException {
    long revision = outer;
    boolean succeeded = false;
    List<Result> results = new ArrayList<>();
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.TxnResponse.HEADER -> revision = revision(in, outer);
        case Pb.TxnResponse.SUCCEEDED -> succeeded = in.flag();
        case Pb.TxnResponse.RESPONSES -> results.add(part(in.message(), revision));
        default -> in.skip();
      }
    }
    return new TxnResult(revision, succeeded, results);
  }

  private static Result part(ProtoReader in, long revision) throws WireFormatException {
    int kind = in.next();
    return switch (kind) {
      case Pb.ResponseOp.RESPONSE_RANGE -> get(in.message(), revision);
      case Pb.ResponseOp.RESPONSE_PUT -> put(in.message(), revision);
      case Pb.ResponseOp.RESPONSE_DELETE_RANGE -> delete(in.message(), revision);
      case Pb.ResponseOp.RESPONSE_TXN -> txn(in.message(), revision);
      default -> throw new WireFormatException("a transaction's answer of unknown kind " + kind);
    };
  }

  /// The revision in the `ResponseHeader` just met.
  private static long revision(ProtoReader in, long otherwise) throws WireFormatException {
    long revision = in.message().findNumber(Pb.ResponseHeader.REVISION);
    return revision == 0 ? otherwise : revision;
  }

  static KeyValue keyValue(ProtoReader in) throws WireFormatException {
    Bytes key = Bytes.EMPTY;
    Bytes value = Bytes.EMPTY;
    long create = 0;
    long mod = 0;
    long version = 0;
    long lease = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.KeyValue.KEY -> key = Bytes.wrap(in.bytes());
        case Pb.KeyValue.CREATE_REVISION -> create = in.number();
        case Pb.KeyValue.MOD_REVISION -> mod = in.number();
        case Pb.KeyValue.VERSION -> version = in.number();
        case Pb.KeyValue.VALUE -> value = Bytes.wrap(in.bytes());
        case Pb.KeyValue.LEASE -> lease = in.number();
        default -> in.skip();
      }
    }
    return new KeyValue(key, value, create, mod, version, lease);
  }
}

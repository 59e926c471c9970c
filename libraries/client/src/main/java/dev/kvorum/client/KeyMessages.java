package dev.kvorum.client;

import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import java.util.ArrayList;
import java.util.List;

/// The messages of etcd's `KV` service, field by field as `rpc.proto` numbers them.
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
      out.flag(3, delete.tellsPrevious());
    } else {
      writeTxn(out, (Txn) operation);
    }
  }

  private static void writeRange(ProtoWriter out, KeyRange range) {
    out.bytes(1, range.key().array());
    out.bytes(2, range.end().array());
  }

  private static void writeGet(ProtoWriter out, Get get) {
    writeRange(out, get.range());
    out.number(3, get.limit());
    out.number(4, get.revision());
    boolean isSorted = get.isDescending() || get.order() != Get.Order.KEY;
    out.number(5, get.isDescending() ? 2 : isSorted ? 1 : 0);
    out.number(6, get.order().ordinal());
    out.flag(7, get.stale());
    out.flag(8, get.detail() == Get.Detail.KEYS);
    out.flag(9, get.detail() == Get.Detail.COUNT);
    out.number(10, get.window().minMod());
    out.number(11, get.window().maxMod());
    out.number(12, get.window().minCreate());
    out.number(13, get.window().maxCreate());
  }

  private static void writePut(ProtoWriter out, Put put) {
    Bytes value = put.value();
    boolean isSameLease = put.lease() == Put.SAME_LEASE;
    out.bytes(1, put.key().array());
    out.bytes(2, value == null ? Bytes.EMPTY.array() : value.array());
    out.number(3, isSameLease ? 0 : put.lease());
    out.flag(4, put.tellsPrevious());
    out.flag(5, value == null);
    out.flag(6, isSameLease);
  }

  private static void writeTxn(ProtoWriter out, Txn txn) {
    for (Condition condition : txn.conditions()) {
      int open = out.open(1);
      writeCondition(out, condition);
      out.close(open);
    }
    writeBranch(out, 2, txn.success());
    writeBranch(out, 3, txn.failure());
  }

  private static void writeBranch(ProtoWriter out, int field, List<Operation<?>> operations) {
    for (Operation<?> operation : operations) {
      int open = out.open(field);
      int inner = out.open(operation instanceof Get ? 1 : operation instanceof Put ? 2
          : operation instanceof Delete ? 3 : 4);
      write(out, operation);
      out.close(inner);
      out.close(open);
    }
  }

  private static void writeCondition(ProtoWriter out, Condition condition) {
    out.number(1, condition.relation().ordinal());
    out.number(2, condition.subject().ordinal());
    out.bytes(3, condition.range().key().array());
    int field = 4 + condition.subject().ordinal();
    if (condition.operand() instanceof Bytes) {
      byte[] value = ((Bytes) condition.operand()).array();
      out.bytesAlways(field, value, 0, value.length);
    } else {
      out.numberAlways(field, (Long) condition.operand());
    }
    out.bytes(64, condition.range().end().array());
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
        case 1 -> revision = revision(in, outer);
        case 2 -> found.add(entered(in));
        case 3 -> more = in.flag();
        case 4 -> count = in.number();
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
        case 1 -> revision = revision(in, outer);
        case 2 -> previous = entered(in);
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
        case 1 -> revision = revision(in, outer);
        case 2 -> deleted = in.number();
        case 3 -> previous.add(entered(in));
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
        case 1 -> revision = revision(in, outer);
        case 2 -> succeeded = in.flag();
        case 3 -> {
          int whole = in.enter();
          results.add(part(in, revision));
          in.leave(whole);
        }
        default -> in.skip();
      }
    }
    return new TxnResult(revision, succeeded, results);
  }

  private static Result part(ProtoReader in, long revision) throws WireFormatException {
    int kind = in.next();
    if (kind < 1 || kind > 4) {
      throw new WireFormatException("a transaction's answer of unknown kind " + kind);
    }
    int outer = in.enter();
    Result result =
        switch (kind) {
          case 1 -> get(in, revision);
          case 2 -> put(in, revision);
          case 3 -> delete(in, revision);
          default -> txn(in, revision);
        };
    in.leave(outer);
    return result;
  }

  /// The revision in the `ResponseHeader` just met.
  private static long revision(ProtoReader in, long otherwise) throws WireFormatException {
    int outer = in.enter();
    long revision = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      if (field == 3) {
        revision = in.number();
      } else {
        in.skip();
      }
    }
    in.leave(outer);
    return revision == 0 ? otherwise : revision;
  }

  /// The `KeyValue` just met.
  static KeyValue entered(ProtoReader in) throws WireFormatException {
    int outer = in.enter();
    KeyValue keyValue = keyValue(in);
    in.leave(outer);
    return keyValue;
  }

  private static KeyValue keyValue(ProtoReader in) throws WireFormatException {
    Bytes key = Bytes.EMPTY;
    Bytes value = Bytes.EMPTY;
    long create = 0;
    long mod = 0;
    long version = 0;
    long lease = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case 1 -> key = Bytes.wrap(in.bytes());
        case 2 -> create = in.number();
        case 3 -> mod = in.number();
        case 4 -> version = in.number();
        case 5 -> value = Bytes.wrap(in.bytes());
        case 6 -> lease = in.number();
        default -> in.skip();
      }
    }
    return new KeyValue(key, value, create, mod, version, lease);
  }
}

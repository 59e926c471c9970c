package dev.kvorum.state;

import static dev.kvorum.api.ProtoReader.LENGTH_DELIMITED;
import static dev.kvorum.api.ProtoReader.VARINT;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.request.Compare;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.request.Request.Op;
import java.util.ArrayList;
import java.util.List;

/// The bytes of the KV requests, which are the same on the client's wire and inside a log entry, coded by hand because
/// they are on the hot path.
///
/// Where a message says a field twice, the last one holds (protobuf would merge repeated sub-messages). That is safe
/// because a proposer writes entries from the decoded request and never passes a client's bytes on: in the log, each
/// field stands once.
final class KvRequestCodec {
  /// Deeper nesting is refused: it could not pass a sane `max-txn-ops`, and must not reach the end of the stack.
  static final int TXN_DEPTH_MAX = 1_000;
  /// Stands for any number we do not know; all unknown numbers mean the same to every implementation.
  private static final int UNKNOWN_NUMBER = 15;

  private KvRequestCodec() {}

  static Request.Range range(ProtoReader in) throws WireFormatException {
    Bytes key = Bytes.EMPTY;
    Bytes rangeEnd = Bytes.EMPTY;
    long limit = 0;
    long revision = 0;
    int order = 0;
    int target = 0;
    boolean serializable = false;
    boolean keysOnly = false;
    boolean countOnly = false;
    long minMod = 0;
    long maxMod = 0;
    long minCreate = 0;
    long maxCreate = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      if (!in.is(field == Pb.RangeRequest.KEY || field == Pb.RangeRequest.RANGE_END ? LENGTH_DELIMITED : VARINT)) {
        in.skip();
        continue;
      }
      switch (field) {
        case Pb.RangeRequest.KEY -> key = Bytes.wrap(in.bytes());
        case Pb.RangeRequest.RANGE_END -> rangeEnd = Bytes.wrap(in.bytes());
        case Pb.RangeRequest.LIMIT -> limit = in.number();
        case Pb.RangeRequest.REVISION -> revision = in.number();
        case Pb.RangeRequest.SORT_ORDER -> order = in.enumNumber();
        case Pb.RangeRequest.SORT_TARGET -> target = in.enumNumber();
        case Pb.RangeRequest.SERIALIZABLE -> serializable = in.flag();
        case Pb.RangeRequest.KEYS_ONLY -> keysOnly = in.flag();
        case Pb.RangeRequest.COUNT_ONLY -> countOnly = in.flag();
        case Pb.RangeRequest.MIN_MOD_REVISION -> minMod = in.number();
        case Pb.RangeRequest.MAX_MOD_REVISION -> maxMod = in.number();
        case Pb.RangeRequest.MIN_CREATE_REVISION -> minCreate = in.number();
        case Pb.RangeRequest.MAX_CREATE_REVISION -> maxCreate = in.number();
        default -> in.skip();
      }
    }
    return new Request.Range(
        key, rangeEnd, limit, revision, Request.SortOrder.of(order), Request.SortTarget.of(target),
        serializable, keysOnly, countOnly, minMod, maxMod, minCreate, maxCreate);
  }

  static void write(ProtoWriter out, Request.Range range) {
    out.bytes(Pb.RangeRequest.KEY, range.key().array());
    out.bytes(Pb.RangeRequest.RANGE_END, range.rangeEnd().array());
    out.number(Pb.RangeRequest.LIMIT, range.limit());
    out.number(Pb.RangeRequest.REVISION, range.revision());
    out.number(Pb.RangeRequest.SORT_ORDER,
        range.sortOrder() == Request.SortOrder.UNKNOWN ? UNKNOWN_NUMBER : range.sortOrder().ordinal());
    out.number(Pb.RangeRequest.SORT_TARGET,
        range.sortTarget() == Request.SortTarget.UNKNOWN ? UNKNOWN_NUMBER : range.sortTarget().ordinal());
    out.flag(Pb.RangeRequest.SERIALIZABLE, range.serializable());
    out.flag(Pb.RangeRequest.KEYS_ONLY, range.keysOnly());
    out.flag(Pb.RangeRequest.COUNT_ONLY, range.countOnly());
    out.number(Pb.RangeRequest.MIN_MOD_REVISION, range.minModRevision());
    out.number(Pb.RangeRequest.MAX_MOD_REVISION, range.maxModRevision());
    out.number(Pb.RangeRequest.MIN_CREATE_REVISION, range.minCreateRevision());
    out.number(Pb.RangeRequest.MAX_CREATE_REVISION, range.maxCreateRevision());
  }

  static Request.Put put(ProtoReader in) throws WireFormatException {
    Bytes key = Bytes.EMPTY;
    Bytes value = Bytes.EMPTY;
    long lease = 0;
    boolean prevKv = false;
    boolean ignoreValue = false;
    boolean ignoreLease = false;
    for (int field = in.next(); field != 0; field = in.next()) {
      if (!in.is(field == Pb.PutRequest.KEY || field == Pb.PutRequest.VALUE ? LENGTH_DELIMITED : VARINT)) {
        in.skip();
        continue;
      }
      switch (field) {
        case Pb.PutRequest.KEY -> key = Bytes.wrap(in.bytes());
        case Pb.PutRequest.VALUE -> value = Bytes.wrap(in.bytes());
        case Pb.PutRequest.LEASE -> lease = in.number();
        case Pb.PutRequest.PREV_KV -> prevKv = in.flag();
        case Pb.PutRequest.IGNORE_VALUE -> ignoreValue = in.flag();
        case Pb.PutRequest.IGNORE_LEASE -> ignoreLease = in.flag();
        default -> in.skip();
      }
    }
    return new Request.Put(key, value, lease, prevKv, ignoreValue, ignoreLease);
  }

  static int sizeOf(Request.Put put) {
    return ProtoWriter.bytesSize(Pb.PutRequest.KEY, put.key().size())
        + ProtoWriter.bytesSize(Pb.PutRequest.VALUE, put.value().size())
        + ProtoWriter.numberSize(Pb.PutRequest.LEASE, put.lease())
        + ProtoWriter.flagSize(Pb.PutRequest.PREV_KV, put.prevKv())
        + ProtoWriter.flagSize(Pb.PutRequest.IGNORE_VALUE, put.ignoreValue())
        + ProtoWriter.flagSize(Pb.PutRequest.IGNORE_LEASE, put.ignoreLease());
  }

  static void write(ProtoWriter out, Request.Put put) {
    out.bytes(Pb.PutRequest.KEY, put.key().array());
    if (!put.value().isEmpty()) {
      out.splice(Pb.PutRequest.VALUE, put.value().array());
    }
    out.number(Pb.PutRequest.LEASE, put.lease());
    out.flag(Pb.PutRequest.PREV_KV, put.prevKv());
    out.flag(Pb.PutRequest.IGNORE_VALUE, put.ignoreValue());
    out.flag(Pb.PutRequest.IGNORE_LEASE, put.ignoreLease());
  }

  static Request.DeleteRange deleteRange(ProtoReader in) throws WireFormatException {
    Bytes key = Bytes.EMPTY;
    Bytes rangeEnd = Bytes.EMPTY;
    boolean prevKv = false;
    for (int field = in.next(); field != 0; field = in.next()) {
      if (field == Pb.DeleteRangeRequest.KEY && in.is(LENGTH_DELIMITED)) {
        key = Bytes.wrap(in.bytes());
      } else if (field == Pb.DeleteRangeRequest.RANGE_END && in.is(LENGTH_DELIMITED)) {
        rangeEnd = Bytes.wrap(in.bytes());
      } else if (field == Pb.DeleteRangeRequest.PREV_KV && in.is(VARINT)) {
        prevKv = in.flag();
      } else {
        in.skip();
      }
    }
    return new Request.DeleteRange(key, rangeEnd, prevKv);
  }

  static void write(ProtoWriter out, Request.DeleteRange delete) {
    out.bytes(Pb.DeleteRangeRequest.KEY, delete.key().array());
    out.bytes(Pb.DeleteRangeRequest.RANGE_END, delete.rangeEnd().array());
    out.flag(Pb.DeleteRangeRequest.PREV_KV, delete.prevKv());
  }

  static Request.Txn txn(ProtoReader in) throws WireFormatException {
    return txn(in, 0);
  }

  private static Request.Txn txn(ProtoReader in, int depth) throws WireFormatException {
    if (depth > TXN_DEPTH_MAX) {
      throw new WireFormatException("a txn is nested deeper than " + TXN_DEPTH_MAX);
    }
    List<Compare> compares = new ArrayList<>(4);
    List<Op> success = new ArrayList<>(4);
    List<Op> failure = new ArrayList<>(4);
    for (int field = in.next(); field != 0; field = in.next()) {
      if (field > Pb.TxnRequest.FAILURE || !in.is(LENGTH_DELIMITED)) {
        in.skip();
        continue;
      }
      int outer = in.enter();
      switch (field) {
        case Pb.TxnRequest.COMPARE -> compares.add(compare(in));
        case Pb.TxnRequest.SUCCESS -> success.add(op(in, depth));
        default -> failure.add(op(in, depth));
      }
      in.leave(outer);
    }
    return new Request.Txn(compares, success, failure);
  }

  static void write(ProtoWriter out, Request.Txn txn) {
    for (Compare compare : txn.compares()) {
      int mark = out.open(Pb.TxnRequest.COMPARE);
      write(out, compare);
      out.close(mark);
    }
    writeOps(out, Pb.TxnRequest.SUCCESS, txn.success());
    writeOps(out, Pb.TxnRequest.FAILURE, txn.failure());
  }

  private static void writeOps(ProtoWriter out, int field, List<Op> ops) {
    for (Op op : ops) {
      int mark = out.open(field);
      write(out, op);
      out.close(mark);
    }
  }

  private static Op op(ProtoReader in, int depth) throws WireFormatException {
    Op op = Request.Unset.INSTANCE;
    for (int field = in.next(); field != 0; field = in.next()) {
      if (field > Pb.RequestOp.REQUEST_TXN || !in.is(LENGTH_DELIMITED)) {
        in.skip();
        continue;
      }
      int outer = in.enter();
      op = switch (field) {
        case Pb.RequestOp.REQUEST_RANGE -> range(in);
        case Pb.RequestOp.REQUEST_PUT -> put(in);
        case Pb.RequestOp.REQUEST_DELETE_RANGE -> deleteRange(in);
        default -> txn(in, depth + 1);
      };
      in.leave(outer);
    }
    return op;
  }

  private static void write(ProtoWriter out, Op op) {
    int mark;
    switch (op) {
      case Request.Range range -> {
        mark = out.open(Pb.RequestOp.REQUEST_RANGE);
        write(out, range);
        out.close(mark);
      }
      case Request.Put put -> {
        mark = out.open(Pb.RequestOp.REQUEST_PUT);
        write(out, put);
        out.close(mark);
      }
      case Request.DeleteRange delete -> {
        mark = out.open(Pb.RequestOp.REQUEST_DELETE_RANGE);
        write(out, delete);
        out.close(mark);
      }
      case Request.Txn txn -> {
        mark = out.open(Pb.RequestOp.REQUEST_TXN);
        write(out, txn);
        out.close(mark);
      }
      case Request.Unset ignored -> {}
    }
  }

  private static Compare compare(ProtoReader in) throws WireFormatException {
    int result = 0;
    int target = 0;
    Bytes key = Bytes.EMPTY;
    Bytes rangeEnd = Bytes.EMPTY;
    int operandField = 0;
    long number = 0;
    Bytes value = Bytes.EMPTY;
    for (int field = in.next(); field != 0; field = in.next()) {
      boolean isBytes = field == Pb.Compare.KEY || field == Pb.Compare.VALUE || field == Pb.Compare.RANGE_END;
      if (!in.is(isBytes ? LENGTH_DELIMITED : VARINT)) {
        in.skip();
        continue;
      }
      switch (field) {
        case Pb.Compare.RESULT -> result = in.enumNumber();
        case Pb.Compare.TARGET -> target = in.enumNumber();
        case Pb.Compare.KEY -> key = Bytes.wrap(in.bytes());
        case Pb.Compare.VERSION, Pb.Compare.CREATE_REVISION, Pb.Compare.MOD_REVISION, Pb.Compare.LEASE -> {
          operandField = field;
          number = in.number();
        }
        case Pb.Compare.VALUE -> {
          operandField = field;
          value = Bytes.wrap(in.bytes());
        }
        case Pb.Compare.RANGE_END -> rangeEnd = Bytes.wrap(in.bytes());
        default -> in.skip();
      }
    }
    Compare.Target known = Compare.Target.of(target);
    boolean matches = operandField == operandField(known);
    return new Compare(
        Compare.Result.of(result), known, key, rangeEnd,
        matches && operandField != Pb.Compare.VALUE ? number : 0,
        matches && operandField == Pb.Compare.VALUE ? value : Bytes.EMPTY);
  }

  private static void write(ProtoWriter out, Compare compare) {
    out.number(Pb.Compare.RESULT,
        compare.result() == Compare.Result.UNKNOWN ? UNKNOWN_NUMBER : compare.result().ordinal());
    out.number(Pb.Compare.TARGET,
        compare.target() == Compare.Target.UNKNOWN ? UNKNOWN_NUMBER : compare.target().ordinal());
    out.bytes(Pb.Compare.KEY, compare.key().array());
    switch (compare.target()) {
      case VALUE -> out.bytesAlways(Pb.Compare.VALUE, compare.value().array(), 0, compare.value().size());
      case VERSION, CREATE, MOD, LEASE -> out.numberAlways(operandField(compare.target()), compare.number());
      case UNKNOWN -> {}
    }
    out.bytes(Pb.Compare.RANGE_END, compare.rangeEnd().array());
  }

  /// The field of the operand that belongs to `target`; a request may bring another one, which then counts for nothing.
  private static int operandField(Compare.Target target) {
    return switch (target) {
      case VERSION -> Pb.Compare.VERSION;
      case CREATE -> Pb.Compare.CREATE_REVISION;
      case MOD -> Pb.Compare.MOD_REVISION;
      case VALUE -> Pb.Compare.VALUE;
      case LEASE -> Pb.Compare.LEASE;
      case UNKNOWN -> -1;
    };
  }
}

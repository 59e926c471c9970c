package dev.kvorum.state;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.Invariant;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.keys.RangeResult;
import dev.kvorum.state.keys.RecordScan;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Encodes a response that is too large for memory, a chunk at a time. The bytes are those of [ResponseCodec]. A chunk
/// consists of whole fields, which are top-level fields unless the response is a transaction's. One thread at a time.
///
/// ```java
/// while (response.measure()) {}     // now size() is known
/// while (response.hasNext()) { send(response.next(1 << 20, size -> true)); }
/// response.close();
/// ```
public final class ChunkedResponse implements AutoCloseable {
  private static final int MEASURE_KEYS = 16_384;

  private final Response skeleton;
  private final LateReads reads;
  private final ResponseCodec.Responder responder;
  private final @Nullable Supplier<KvView> newest;
  private final Map<Response.Op, Source> sources = new IdentityHashMap<>();

  /// The reads that cannot be scanned, such as those that are sorted by value.
  private final Map<Response.Op, RangeResult> whole = new IdentityHashMap<>();

  private final Queue<Source> unmeasured = new ArrayDeque<>();
  private final Queue<Part> parts = new ArrayDeque<>();
  private long size;

  /// The records of one late read.
  private final class Source {
    private final RecordScan scan;
    private KvView view;
    private long givenBytes;

    /// Takes over the view of `read`.
    Source(LateReads.Read read) {
      this.scan = RecordScan.of(read.view(), read.keys(), read.options());
      this.view = read.view();
    }

    /// The newest view that has the revision.
    KvView view() {
      moveToNewestView();
      return view;
    }

    boolean moveToNewestView() {
      if (newest == null) {
        return false;
      }
      KvView next = newest.get();
      boolean isUsable = scan.isKnownTo(next);
      (isUsable ? view : next).close();
      view = isUsable ? next : view;
      return isUsable;
    }
  }

  /// Either encoded fields, or the records of `source` as the field with that number.
  private record Part(Encoded fields, @Nullable Source source, int field) {
    long size() {
      return source == null ? fields.size() : source.scan.bytes();
    }
  }

  /// @param newest gives the views of further chunks, so that a slow client does not prevent the reuse of pages. Null
  ///     for a write, whose reads may see the middle of a revision
  public ChunkedResponse(
      ApplyOutcome.Result.Incomplete begun, ResponseCodec.Responder responder, @Nullable Supplier<KvView> newest) {
    this.skeleton = begun.response();
    this.reads = begun.reads();
    this.responder = responder;
    this.newest = newest;
  }

  /// Measures some of the records.
  ///
  /// @return whether there are more to measure
  /// @throws dev.kvorum.api.EtcdException `COMPACTED` or `FUTURE_REV`
  public boolean measure() throws CorruptionException {
    for (List<LateReads.Read> left = reads.reads(); !left.isEmpty(); left.removeLast()) {
      LateReads.Read read = left.getLast();
      if (RecordScan.suits(read.options())) {
        sources.put(read.placeholder(), new Source(read));
        unmeasured.add(sources.get(read.placeholder()));
      } else {
        whole.put(read.placeholder(), read.view().range(read.keys(), read.options()));
        read.view().close();
      }
    }
    for (; !unmeasured.isEmpty(); unmeasured.remove()) {
      Source next = unmeasured.element();
      if (next.scan.measure(next.view(), MEASURE_KEYS)) {
        return true;
      }
    }
    parts.add(fields(out -> ResponseCodec.header(out, responder, skeleton.revision())));
    body(LateReads.filled((Response.Op) skeleton, whole)).stream().filter(part -> part.size() > 0).forEach(parts::add);
    size = parts.stream().mapToLong(Part::size).sum();
    whole.clear();
    return false;
  }

  /// What follows the header.
  private List<Part> body(Response.Op op) {
    Source source = sources.get(op);
    if (op instanceof Response.Txn txn) {
      List<Part> all = new ArrayList<>(List.of(fields(out -> out.flag(Pb.TxnResponse.SUCCEEDED, txn.succeeded()))));
      txn.responses().forEach(nested -> all.addAll(message(Pb.TxnResponse.RESPONSES, nested(nested))));
      return all;
    }
    if (source == null) {
      return List.of(fields(out -> ResponseCodec.body(out, (Response) op)));
    }
    if (op instanceof Response.DeleteRange delete) {
      return List.of(
          fields(out -> out.number(Pb.DeleteRangeResponse.DELETED, delete.deleted())),
          new Part(Encoded.EMPTY, source, Pb.DeleteRangeResponse.PREV_KVS));
    }
    Consumer<ProtoWriter> tail =
        out -> {
          out.flag(Pb.RangeResponse.MORE, source.scan.more());
          out.number(Pb.RangeResponse.COUNT, source.scan.count());
        };
    return List.of(new Part(Encoded.EMPTY, source, Pb.RangeResponse.KVS), fields(tail));
  }

  private List<Part> nested(Response.Op op) {
    return switch (op) {
      case Response.Range range -> nested(Pb.ResponseOp.RESPONSE_RANGE, range.revision(), op);
      case Response.DeleteRange delete -> nested(Pb.ResponseOp.RESPONSE_DELETE_RANGE, delete.revision(), op);
      case Response.Txn ignored -> nested(Pb.ResponseOp.RESPONSE_TXN, 0, op);
      default -> List.of(fields(out -> ResponseCodec.op(out, op)));
    };
  }

  private List<Part> nested(int field, long revision, Response.Op op) {
    List<Part> content = new ArrayList<>(List.of(fields(out -> ResponseCodec.nestedHeader(out, revision))));
    content.addAll(body(op));
    return message(field, content);
  }

  private static List<Part> message(int field, List<Part> content) {
    byte[] head = new byte[16];
    int tagEnd = ProtoWriter.putVarint(head, 0, (long) field << 3 | ProtoReader.LENGTH_DELIMITED);
    int end = ProtoWriter.putVarint(head, tagEnd, content.stream().mapToLong(Part::size).sum());
    return Stream.concat(Stream.of(fields(out -> out.append(head, 0, end))), content.stream()).toList();
  }

  private static Part fields(Consumer<ProtoWriter> write) {
    ProtoWriter out = new ProtoWriter(64);
    write.accept(out);
    return new Part(out.finish(), null, 0);
  }

  /// Once measured.
  public long size() {
    return size;
  }

  /// The memory that the response keeps until its end. Once measured.
  public long heldBytes() {
    long encoded = parts.stream().mapToLong(part -> part.fields().size()).sum();
    // The skeleton of a write has the same records again.
    return 2 * encoded + sources.values().stream().mapToLong(source -> source.scan.heldBytes()).sum();
  }

  /// Lets the database reuse the pages that only this response still needs.
  ///
  /// @return false if the response needs an old view: it belongs to a write, or its revision is compacted
  public boolean moveToNewestView() {
    return sources.values().stream().allMatch(Source::moveToNewestView);
  }

  public boolean hasNext() {
    return !parts.isEmpty();
  }

  /// @param recordBytes about how much the records of a chunk take
  /// @param hasRoom whether a chunk of that size may be kept
  /// @return null if it may not. The next call reads it again
  public @Nullable Encoded next(int recordBytes, IntPredicate hasRoom) throws CorruptionException {
    Part part = parts.element();
    Source source = part.source();
    if (source == null) {
      return hasRoom.test(part.fields().size()) ? parts.remove().fields() : null;
    }
    byte[][] records = source.scan.next(source.view(), recordBytes);
    Invariant.check(records.length > 0, "a scan has fewer bytes than it has measured");
    ProtoWriter out = new ProtoWriter(ResponseCodec.capacity(records));
    for (byte[] record : records) {
      out.splice(part.field(), record);
    }
    Encoded chunk = out.finish();
    if (!hasRoom.test(chunk.size())) {
      source.scan.putBack();
      return null;
    }
    source.givenBytes += chunk.size();
    if (source.givenBytes >= part.size()) {
      parts.remove();
    }
    return chunk;
  }

  @Override
  public void close() {
    reads.close();
    sources.values().forEach(source -> source.view.close());
    sources.clear();
  }
}

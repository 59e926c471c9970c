package dev.kvorum.state;

import static dev.kvorum.api.ProtoReader.LENGTH_DELIMITED;
import static dev.kvorum.api.ProtoReader.VARINT;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.etcdserverpb.InternalRaftRequest;
import dev.kvorum.state.request.Request;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// Log entries' data: etcd's `InternalRaftRequest`, both ways. What it writes, etcd applies, and the reverse.
///
/// KV requests go by hand (see [KvRequestCodec]), which copies a long value only once; all others go through the
/// generated classes. The output is canonical: fields ascending, defaults left out, no unknown fields. A proposer must
/// propose what this writes and never a client's own bytes, so that nothing two decoders might read differently ever
/// enters the log.
///
/// A log that etcd 3.5 has written to also holds entries of another form: see [LegacyV2Codec].
///
/// Source: etcd `api/etcdserverpb/raft_internal.proto`.
public final class RequestCodec {
  /// What the tags and lengths of a range or a deletion and its header usually take.
  private static final int OVERHEAD_BYTES = 96;

  private RequestCodec() {}

  /// The data of a log entry.
  public static byte[] encode(RequestHeader header, Request request) {
    return switch (request) {
      case Request.Put put -> {
        int putBytes = KvRequestCodec.sizeOf(put);
        ProtoWriter out =
            ProtoWriter.measured(
                ProtoWriter.bytesAlwaysSize(Pb.InternalRaftRequest.PUT, putBytes)
                    + ProtoWriter.bytesAlwaysSize(Pb.InternalRaftRequest.HEADER, sizeOf(header)));
        out.head(Pb.InternalRaftRequest.PUT, putBytes);
        KvRequestCodec.write(out, put);
        yield finish(out, header);
      }
      case Request.Range range -> {
        ProtoWriter out = new ProtoWriter(range.key().size() + range.rangeEnd().size() + OVERHEAD_BYTES);
        int mark = out.open(Pb.InternalRaftRequest.RANGE);
        KvRequestCodec.write(out, range);
        out.close(mark);
        yield finish(out, header);
      }
      case Request.DeleteRange delete -> {
        ProtoWriter out = new ProtoWriter(delete.key().size() + delete.rangeEnd().size() + OVERHEAD_BYTES);
        int mark = out.open(Pb.InternalRaftRequest.DELETE_RANGE);
        KvRequestCodec.write(out, delete);
        out.close(mark);
        yield finish(out, header);
      }
      case Request.Txn txn -> {
        ProtoWriter out = new ProtoWriter(512);
        int mark = out.open(Pb.InternalRaftRequest.TXN);
        KvRequestCodec.write(out, txn);
        out.close(mark);
        yield finish(out, header);
      }
      case Request.LegacyV2 legacy -> LegacyV2Codec.encode(header.id(), legacy);
      default -> GeneratedRequests.message(header, request).toByteArray();
    };
  }

  /// Reads the data of a normal, non-empty log entry.
  ///
  /// @throws WireFormatException when it is no `InternalRaftRequest`, has no id, or asks for nothing we know; for a
  ///     committed entry that is reason to stop (etcd panics)
  public static Proposal decode(byte[] data) throws WireFormatException {
    try {
      return decodeCurrent(data);
    } catch (WireFormatException e) {
      Proposal legacy = LegacyV2Codec.decode(data);
      if (legacy == null) {
        throw e;
      }
      return legacy;
    }
  }

  private static Proposal decodeCurrent(byte[] data) throws WireFormatException {
    ProtoReader in = new ProtoReader(data);
    RequestHeader header = null;
    Request request = null;
    int requestField = Integer.MAX_VALUE;
    long legacyId = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      if (field == Pb.InternalRaftRequest.ID && in.is(VARINT)) {
        legacyId = in.number();
      } else if (field == Pb.InternalRaftRequest.HEADER && in.is(LENGTH_DELIMITED)) {
        int outer = in.enter();
        header = header(in);
        in.leave(outer);
      } else if (field >= Pb.InternalRaftRequest.RANGE && field <= Pb.InternalRaftRequest.TXN
          && in.is(LENGTH_DELIMITED)) {
        int outer = in.enter();
        Request read = kvRequest(in, field);
        in.leave(outer);
        if (field <= requestField) {
          request = read;
          requestField = field;
        }
      } else {
        // rare, or unknown, which the generated classes tell apart without their descriptors: those take 50 ms to build
        return decodeGenerated(data);
      }
    }
    if (request == null) {
      throw new WireFormatException("an entry asks for nothing known");
    }
    return new Proposal(withId(header, legacyId), request);
  }

  /// The bytes of a client's `RangeRequest`.
  public static Request.Range decodeRange(byte[] message) throws WireFormatException {
    return KvRequestCodec.range(new ProtoReader(message));
  }

  /// The bytes of a client's `PutRequest`.
  public static Request.Put decodePut(byte[] message) throws WireFormatException {
    return KvRequestCodec.put(new ProtoReader(message));
  }

  /// The bytes of a client's `DeleteRangeRequest`.
  public static Request.DeleteRange decodeDeleteRange(byte[] message) throws WireFormatException {
    return KvRequestCodec.deleteRange(new ProtoReader(message));
  }

  /// The bytes of a client's `TxnRequest`.
  public static Request.Txn decodeTxn(byte[] message) throws WireFormatException {
    return KvRequestCodec.txn(new ProtoReader(message));
  }

  private static Request kvRequest(ProtoReader in, int field) throws WireFormatException {
    return switch (field) {
      case Pb.InternalRaftRequest.RANGE -> KvRequestCodec.range(in);
      case Pb.InternalRaftRequest.PUT -> KvRequestCodec.put(in);
      case Pb.InternalRaftRequest.DELETE_RANGE -> KvRequestCodec.deleteRange(in);
      default -> KvRequestCodec.txn(in);
    };
  }

  private static RequestHeader header(ProtoReader in) throws WireFormatException {
    long id = 0;
    String username = "";
    long authRevision = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      if (field == Pb.RequestHeader.ID && in.is(VARINT)) {
        id = in.number();
      } else if (field == Pb.RequestHeader.USERNAME && in.is(LENGTH_DELIMITED)) {
        username = in.text();
      } else if (field == Pb.RequestHeader.AUTH_REVISION && in.is(VARINT)) {
        authRevision = in.number();
      } else {
        in.skip();
      }
    }
    return new RequestHeader(id, username, authRevision);
  }

  private static Proposal decodeGenerated(byte[] data) throws WireFormatException {
    try {
      InternalRaftRequest message = InternalRaftRequest.parseFrom(data);
      RequestHeader header = message.hasHeader() ? GeneratedRequests.header(message.getHeader()) : null;
      return new Proposal(withId(header, message.getID()), GeneratedRequests.request(message));
    } catch (InvalidProtocolBufferException e) {
      throw new WireFormatException("an entry is no InternalRaftRequest: " + e.getMessage());
    }
  }

  /// The id of old entries stands outside the header, and wins where both are given.
  private static RequestHeader withId(@Nullable RequestHeader header, long legacyId) throws WireFormatException {
    if (header == null && legacyId == 0) {
      throw new WireFormatException("an entry has neither an id nor a header");
    }
    if (header == null) {
      return RequestHeader.of(legacyId);
    }
    return legacyId == 0 ? header : new RequestHeader(legacyId, header.username(), header.authRevision());
  }

  private static int sizeOf(RequestHeader header) {
    int nameBytes = header.username().isEmpty() ? 0 : header.username().getBytes(StandardCharsets.UTF_8).length;
    return ProtoWriter.numberSize(Pb.RequestHeader.ID, header.id())
        + ProtoWriter.bytesSize(Pb.RequestHeader.USERNAME, nameBytes)
        + ProtoWriter.numberSize(Pb.RequestHeader.AUTH_REVISION, header.authRevision());
  }

  private static byte[] finish(ProtoWriter out, RequestHeader header) {
    out.head(Pb.InternalRaftRequest.HEADER, sizeOf(header));
    out.number(Pb.RequestHeader.ID, header.id());
    out.text(Pb.RequestHeader.USERNAME, header.username());
    out.number(Pb.RequestHeader.AUTH_REVISION, header.authRevision());
    return out.toByteArray();
  }
}

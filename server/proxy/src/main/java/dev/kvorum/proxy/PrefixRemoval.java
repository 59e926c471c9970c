package dev.kvorum.proxy;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import io.grpc.Status;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// Removes a prefix from the keys in an encoded response. Decoded, the response would take several times the memory.
final class PrefixRemoval {
  /// The messages that contain keys, and a key itself.
  enum Type {
    KEY,
    KEY_VALUE,
    RANGE,
    RANGE_STREAM,
    PUT,
    DELETE_RANGE,
    TXN,
    TXN_OPERATION,
    WATCH,
    EVENT;

    /// @return null if the field contains no key
    private @Nullable Type ofField(int field) {
      return switch (this) {
        case KEY -> null;
        case KEY_VALUE -> field == Pb.KeyValue.KEY ? KEY : null;
        case RANGE -> field == Pb.RangeResponse.KVS ? KEY_VALUE : null;
        case RANGE_STREAM -> field == Pb.RangeStreamResponse.RANGE_RESPONSE ? RANGE : null;
        case PUT -> field == Pb.PutResponse.PREV_KV ? KEY_VALUE : null;
        case DELETE_RANGE -> field == Pb.DeleteRangeResponse.PREV_KVS ? KEY_VALUE : null;
        case TXN -> field == Pb.TxnResponse.RESPONSES ? TXN_OPERATION : null;
        case TXN_OPERATION ->
            switch (field) {
              case Pb.ResponseOp.RESPONSE_RANGE -> RANGE;
              case Pb.ResponseOp.RESPONSE_PUT -> PUT;
              case Pb.ResponseOp.RESPONSE_DELETE_RANGE -> DELETE_RANGE;
              case Pb.ResponseOp.RESPONSE_TXN -> TXN;
              default -> null;
            };
        case WATCH -> field == Pb.WatchResponse.EVENTS ? EVENT : null;
        case EVENT -> field == Pb.Event.KV || field == Pb.Event.PREV_KV ? KEY_VALUE : null;
      };
    }
  }

  private final byte[] response;
  private final int prefixBytes;

  private PrefixRemoval(byte[] response, int prefixBytes) {
    this.response = response;
    this.prefixBytes = prefixBytes;
  }

  static UnaryOperator<byte[]> from(Type type, int prefixBytes) {
    return response -> {
      try {
        PrefixRemoval removal = new PrefixRemoval(response, prefixBytes);
        ProtoWriter out = ProtoWriter.measured(removal.copy(type, 0, response.length, null));
        removal.copy(type, 0, response.length, out);
        return out.toByteArray();
      } catch (WireFormatException e) {
        throw Status.INTERNAL.withDescription("the member's response is malformed: " + e.getMessage())
            .asRuntimeException();
      }
    };
  }

  /// @param out null to measure only
  /// @return the size of the copy
  private int copy(Type type, int start, int end, @Nullable ProtoWriter out) throws WireFormatException {
    if (type == Type.KEY) {
      return append(Math.min(start + prefixBytes, end), end, out);
    }
    int size = 0;
    for (ProtoReader in = new ProtoReader(response, start, end); in.position() < end; ) {
      int position = in.position();
      int field = in.next();
      Type inner = type.ofField(field);
      if (inner == null) {
        in.skip();
        size += append(position, in.position(), out);
      } else {
        size += copyField(field, inner, in.message(), out);
      }
    }
    return size;
  }

  private int copyField(int field, Type type, ProtoReader content, @Nullable ProtoWriter out)
      throws WireFormatException {
    int length = copy(type, content.position(), content.limit(), null);
    if (type == Type.KEY && length == 0) {
      return 0; // protobuf omits an empty field
    }
    if (out != null) {
      out.head(field, length);
      copy(type, content.position(), content.limit(), out);
    }
    return ProtoWriter.bytesAlwaysSize(field, length);
  }

  private int append(int start, int end, @Nullable ProtoWriter out) {
    if (out != null) {
      out.append(response, start, end - start);
    }
    return end - start;
  }
}

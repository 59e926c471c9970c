package dev.kvorum.server.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.kvorum.api.Encoded;
import dev.kvorum.api.GoJson;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;
import java.util.Base64;
import org.jspecify.annotations.Nullable;

/// Writes one encoded message as JSON, like Go's `protojson` with the names of the `.proto` files: 64-bit numbers as
/// strings, bytes in base64, and no default values.
///
/// It walks the encoded fields without building objects, so a large response can be written in runs of whole fields. It
/// relies on our encoders to write the elements of a list consecutively.
final class JsonAnswer {
  private final Descriptor type;
  private boolean isEmpty = true;
  /// The list whose elements are being written.
  private @Nullable FieldDescriptor list;

  JsonAnswer(Descriptor type) {
    this.type = type;
  }

  /// Appends `message`, whole.
  static void write(Encoded message, Descriptor type, ByteBuf out) {
    JsonAnswer answer = new JsonAnswer(type);
    answer.write(message, out);
    answer.end(out);
  }

  /// Appends what comes next of the message.
  void write(Encoded fields, ByteBuf out) {
    byte[] array = fields.toByteArray();
    try {
      write(array, new ProtoReader(array), out);
    } catch (WireFormatException e) {
      throw new IllegalStateException("an answer that is none", e);
    }
  }

  void end(ByteBuf out) {
    endList(out);
    if (isEmpty) {
      out.writeByte('{');
    }
    out.writeByte('}');
  }

  private void write(byte[] array, ProtoReader in, ByteBuf out) throws WireFormatException {
    for (int number = in.next(); number != 0; number = in.next()) {
      FieldDescriptor field = type.findFieldByNumber(number);
      if (field == null) {
        in.skip();
      } else if (field.isPackable()) {
        in.numbers(
            value -> {
              beginElement(field, out);
              ascii(number(field, value), out);
            });
      } else if (field.isRepeated()) {
        beginElement(field, out);
        value(field, array, in, out);
      } else {
        single(field, array, in, out);
      }
    }
  }

  private void beginElement(FieldDescriptor field, ByteBuf out) {
    if (field.equals(list)) {
      out.writeByte(',');
    } else {
      endList(out);
      name(field, out);
      out.writeByte('[');
      list = field;
    }
  }

  private void endList(ByteBuf out) {
    if (list != null) {
      out.writeByte(']');
      list = null;
    }
  }

  private void single(FieldDescriptor field, byte[] array, ProtoReader in, ByteBuf out) throws WireFormatException {
    endList(out);
    int before = out.writerIndex();
    boolean wasEmpty = isEmpty;
    name(field, out);
    if (!value(field, array, in, out) && !field.hasPresence()) {
      out.writerIndex(before);
      isEmpty = wasEmpty;
    }
  }

  private void name(FieldDescriptor field, ByteBuf out) {
    out.writeByte(isEmpty ? '{' : ',');
    isEmpty = false;
    out.writeByte('"');
    ascii(field.getName(), out);
    out.writeByte('"');
    out.writeByte(':');
  }

  /// @return false when it is the default
  private static boolean value(FieldDescriptor field, byte[] array, ProtoReader in, ByteBuf out)
      throws WireFormatException {
    switch (field.getType()) {
      case STRING -> {
        String value = in.text();
        StringBuilder quoted = new StringBuilder(value.length() + 2);
        GoJson.quote(value, quoted);
        ByteBufUtil.writeUtf8(out, quoted);
        return !value.isEmpty();
      }
      case BYTES -> {
        int outer = in.enter();
        int length = in.limit() - in.position();
        out.writeByte('"');
        out.writeBytes(Base64.getEncoder().encode(ByteBuffer.wrap(array, in.position(), length)));
        out.writeByte('"');
        in.leave(outer);
        return length > 0;
      }
      case MESSAGE -> {
        int outer = in.enter();
        JsonAnswer inner = new JsonAnswer(field.getMessageType());
        inner.write(array, in, out);
        inner.end(out);
        in.leave(outer);
        return true;
      }
      default -> {
        long value = in.number();
        ascii(number(field, value), out);
        return value != 0;
      }
    }
  }

  private static String number(FieldDescriptor field, long value) {
    return switch (field.getType()) {
      case INT64 -> "\"" + value + "\"";
      case UINT64 -> "\"" + Long.toUnsignedString(value) + "\"";
      case INT32 -> Integer.toString((int) value);
      case UINT32 -> Integer.toUnsignedString((int) value);
      case BOOL -> Boolean.toString(value != 0);
      case ENUM -> {
        EnumValueDescriptor known = field.getEnumType().findValueByNumber((int) value);
        yield known == null ? Integer.toString((int) value) : "\"" + known.getName() + "\"";
      }
      default -> throw new IllegalStateException("etcd's API has no field like " + field);
    };
  }

  private static void ascii(String text, ByteBuf out) {
    ByteBufUtil.writeAscii(out, text);
  }
}

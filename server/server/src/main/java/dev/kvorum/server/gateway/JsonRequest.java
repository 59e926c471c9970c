package dev.kvorum.server.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.JsonTokens;
import dev.kvorum.api.JsonTokens.Kind;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.CharacterCodingException;
import java.util.ArrayDeque;
import java.util.Base64;
import java.util.Deque;
import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts a JSON request to its protobuf message, token by token, so that only the message takes memory.
///
/// It accepts what Go's `protojson` accepts, and refuses the rest with the same errors. That includes both spellings of
/// names, enums by name or number, 64-bit numbers as strings or numbers, both base64 alphabets with or without padding,
/// and unknown fields. protobuf's `JsonFormat` would also accept invalid JSON and duplicate fields.
final class JsonRequest {
  /// As deep as protobuf reads messages.
  private static final int DEPTH_MAX = 100;

  /// In a text, what follows a number does not count, unless it is part of the same word.
  private static final Pattern NUMBER = Pattern.compile("-?(0|[1-9][0-9]*)(\\.[0-9]+)?([eE][+-]?[0-9]+)?(?![-+.\\w])");

  /// The maximum length of a number, because parsing takes quadratic time.
  private static final int NUMBER_LENGTH_MAX = 100;

  private static final int DIGITS_MAX = 20;

  private final Descriptor type;
  private final JsonTokens in = new JsonTokens();
  private final ByteBuf out = Unpooled.buffer(64);
  /// The messages that have begun and not ended, the innermost first.
  private final Deque<OpenMessage> open = new ArrayDeque<>();

  /// The open objects and arrays in the value of an unknown field.
  private int skippedDepth;

  /// The first error. It is reported only at the end, because invalid JSON takes precedence.
  private @Nullable EtcdException failure;

  /// What the token that was read last says.
  private String token = "";

  private enum Expected {
    NAME,
    VALUE,
    ELEMENT,
    UNKNOWN_VALUE
  }

  private static final class OpenMessage {
    final Descriptor type;
    /// Where its fields begin in the output.
    final int start;
    /// The fields that were named, and the oneofs that were set.
    final Set<Object> seen = new HashSet<>();
    Expected expected = Expected.NAME;
    @Nullable FieldDescriptor field;
    /// The error if the field has a value, because another field of its oneof has one.
    @Nullable EtcdException conflict;

    OpenMessage(Descriptor type, int start) {
      this.type = type;
      this.start = start;
    }
  }

  JsonRequest(Descriptor type) {
    this.type = type;
  }

  /// Converts the next tokens of a valid JSON value. They must be whole.
  void add(byte[] json, int from, int to) {
    in.continueWith(json, from, to);
    try {
      while (failure == null && in.hasNext()) {
        take(in.next());
      }
    } catch (EtcdException e) {
      failure = e;
    }
    token = "";
    in.release();
  }

  /// The size of the message so far.
  int size() {
    return out.writerIndex();
  }

  /// The message, after the last token.
  ///
  /// @throws EtcdException when the JSON describes none of this type
  byte[] encoded() {
    if (failure != null) {
      throw failure;
    }
    return ByteBufUtil.getBytes(out);
  }

  private void take(Kind kind) {
    OpenMessage message = open.peek();
    if (message != null && message.conflict != null && kind != Kind.NULL) {
      throw message.conflict;
    }
    readToken(kind);
    if (message == null) {
      begin(type, kind);
      return;
    }
    switch (message.expected) {
      case NAME -> name(message, kind);
      case VALUE -> fieldValue(message, Objects.requireNonNull(message.field), kind);
      case ELEMENT -> {
        if (kind == Kind.ARRAY_END) {
          message.expected = Expected.NAME;
        } else {
          write(Objects.requireNonNull(message.field), kind);
        }
      }
      case UNKNOWN_VALUE -> skip(message, kind);
    }
  }

  private void begin(Descriptor ofMessage, Kind kind) {
    if (open.size() == DEPTH_MAX) {
      throw invalid("exceeded max recursion depth");
    }
    expect(Kind.OBJECT, kind);
    open.push(new OpenMessage(ofMessage, out.writerIndex()));
  }

  private void name(OpenMessage message, Kind kind) {
    if (kind == Kind.OBJECT_END) {
      open.pop();
      if (!open.isEmpty()) {
        insertLength(message.start);
      }
      return;
    }
    FieldDescriptor field = field(message.type, token);
    message.field = field;
    message.expected = field == null ? Expected.UNKNOWN_VALUE : Expected.VALUE;
    if (field != null && !message.seen.add(field)) {
      throw invalid(in.position() + ": duplicate field " + in.raw());
    }
    OneofDescriptor oneof = field == null ? null : field.getContainingOneof();
    if (oneof != null && message.seen.contains(oneof)) {
      message.conflict =
          invalid(in.position() + ": error parsing " + in.raw() + ", oneof " + oneof.getFullName() + " is already set");
    }
  }

  private void fieldValue(OpenMessage message, FieldDescriptor field, Kind kind) {
    message.expected = Expected.NAME;
    if (kind == Kind.NULL) {
      message.conflict = null;
    } else if (field.isRepeated()) {
      expect(Kind.ARRAY, kind);
      message.expected = Expected.ELEMENT;
    } else if (write(field, kind) && field.getContainingOneof() != null) {
      message.seen.add(field.getContainingOneof());
    }
  }

  private void skip(OpenMessage message, Kind kind) {
    switch (kind) {
      case OBJECT, ARRAY -> skippedDepth++;
      case OBJECT_END, ARRAY_END -> skippedDepth--;
      default -> {}
    }
    if (skippedDepth == 0) {
      message.expected = Expected.NAME;
    }
  }

  private static @Nullable FieldDescriptor field(Descriptor type, String name) {
    for (FieldDescriptor field : type.getFields()) {
      if (field.getJsonName().equals(name)) {
        return field;
      }
    }
    return type.findFieldByName(name);
  }

  /// Writes a value, or begins a message.
  ///
  /// @return false if the value is ignored
  private boolean write(FieldDescriptor field, Kind kind) {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      writeTag(field);
      begin(field.getMessageType(), kind);
      return true;
    }
    Object value = value(field, kind);
    if (value != null && (field.isRepeated() || field.hasPresence() || !value.equals(field.getDefaultValue()))) {
      writeTag(field);
      switch (value) {
        case Boolean flag -> writeVarint(flag ? 1 : 0);
        case EnumValueDescriptor constant -> writeVarint(constant.getNumber());
        case Integer number when field.getType() == FieldDescriptor.Type.UINT32 ->
            writeVarint(Integer.toUnsignedLong(number));
        case Number number -> writeVarint(number.longValue());
        case String text -> writeBytes(ByteString.copyFromUtf8(text));
        default -> writeBytes((ByteString) value);
      }
    }
    return value != null;
  }

  private void writeTag(FieldDescriptor field) {
    writeVarint((long) field.getNumber() << 3 | field.getLiteType().getWireType());
  }

  private void writeBytes(ByteString bytes) {
    writeVarint(bytes.size());
    out.writeBytes(bytes.asReadOnlyByteBuffer());
  }

  private void writeVarint(long value) {
    long rest = value;
    for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
      out.writeByte((int) rest | 0x80);
    }
    out.writeByte((int) rest);
  }

  /// Puts the length of the output from `start` on before that output.
  private void insertLength(int start) {
    int length = out.writerIndex() - start;
    int lengthBytes = CodedOutputStream.computeUInt32SizeNoTag(length);
    out.ensureWritable(lengthBytes);
    System.arraycopy(out.array(), start, out.array(), start + lengthBytes, length);
    out.writerIndex(start);
    writeVarint(length);
    out.writerIndex(start + lengthBytes + length);
  }

  /// Returns null for an unknown enum name, which counts as an unknown field.
  private @Nullable Object value(FieldDescriptor field, Kind kind) {
    if (field.getJavaType() == FieldDescriptor.JavaType.ENUM && kind == Kind.TEXT) {
      return field.getEnumType().findValueByName(token);
    }
    Object value =
        switch (field.getType()) {
          case BOOL -> kind == Kind.BOOL ? Boolean.valueOf(token) : null;
          case STRING -> kind == Kind.TEXT ? token : null;
          case BYTES -> kind == Kind.TEXT ? bytes(token) : null;
          case ENUM -> enumValue(field, number(token));
          case INT32 -> inRange(number(token), 31, true) instanceof BigInteger n ? n.intValue() : null;
          case UINT32 -> inRange(number(token), 32, false) instanceof BigInteger n ? n.intValue() : null;
          case INT64 -> inRange(number(token), 63, true) instanceof BigInteger n ? n.longValue() : null;
          case UINT64 -> inRange(number(token), 64, false) instanceof BigInteger n ? n.longValue() : null;
          default -> throw new IllegalStateException("etcd's API has no field like " + field);
        };
    if (value == null) {
      throw invalid(
          in.position() + ": invalid value for " + typeName(field) + " field " + field.getJsonName() + ": " + in.raw());
    }
    return value;
  }

  private static String typeName(FieldDescriptor field) {
    return field.getType().name().toLowerCase(java.util.Locale.ROOT);
  }

  private static @Nullable EnumValueDescriptor enumValue(FieldDescriptor field, @Nullable BigInteger number) {
    BigInteger known = inRange(number, 31, true);
    return known == null ? null : field.getEnumType().findValueByNumberCreatingIfUnknown(known.intValue());
  }

  private static @Nullable BigInteger inRange(@Nullable BigInteger number, int bits, boolean signed) {
    return number != null && number.bitLength() <= bits && (signed || number.signum() >= 0) ? number : null;
  }

  /// Parses an integer in any notation, given as a number or as a string.
  private static @Nullable BigInteger number(String token) {
    Matcher written = NUMBER.matcher(token);
    if (token.length() > NUMBER_LENGTH_MAX || !token.equals(token.strip()) || !written.lookingAt()) {
      return null;
    }
    try {
      BigDecimal number = new BigDecimal(written.group()).stripTrailingZeros();
      long digits = (long) number.precision() - number.scale();
      // to write out `1e99999999` or `1e-99999999` would take minutes
      return digits < 1 || digits > DIGITS_MAX ? null : number.toBigIntegerExact();
    } catch (ArithmeticException | NumberFormatException fractionOrTooLarge) {
      return null;
    }
  }

  /// Line breaks are ignored, except in the length that decides whether the text is padded.
  private static @Nullable ByteString bytes(String lines) {
    String text = lines.replace("\r", "").replace("\n", "");
    if (lines.length() % 4 == 0 ? text.length() % 4 != 0 : text.endsWith("=")) {
      return null;
    }
    boolean forUrls = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
    try {
      return ByteString.copyFrom((forUrls ? Base64.getUrlDecoder() : Base64.getDecoder()).decode(text));
    } catch (IllegalArgumentException malformed) {
      return null;
    }
  }

  /// A malformed string is refused in any position, before any other error.
  private void readToken(Kind kind) {
    try {
      token = kind == Kind.TEXT ? in.text() : in.raw();
    } catch (CharacterCodingException malformed) {
      throw invalid("syntax error " + in.position() + ": invalid UTF-8 in string");
    }
  }

  private void expect(Kind expected, Kind kind) {
    if (kind != expected) {
      throw invalid("syntax error " + in.position() + ": unexpected token " + in.raw());
    }
  }

  private static EtcdException invalid(String text) {
    return EtcdException.of(GrpcCode.INVALID_ARGUMENT, "proto: " + text);
  }
}

package dev.kvorum.server.gateway;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.OneofDescriptor;
import com.google.protobuf.DynamicMessage;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.server.gateway.JsonTokens.Kind;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.CharacterCodingException;
import java.util.Base64;
import java.util.HashSet;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Converts a JSON request to its protobuf message.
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

  private final JsonTokens in;

  /// What the token that was read last says.
  private String token = "";

  private JsonRequest(byte[] json) {
    this.in = new JsonTokens(json);
  }

  /// The message that `json` describes, encoded.
  ///
  /// @param json one JSON value
  /// @throws EtcdException when it describes none of this type
  static byte[] encoded(byte[] json, Descriptor type) {
    return new JsonRequest(json).message(type, 1).toByteArray();
  }

  private DynamicMessage message(Descriptor type, int depth) {
    if (depth > DEPTH_MAX) {
      throw invalid("exceeded max recursion depth");
    }
    expect(Kind.OBJECT);
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    Set<FieldDescriptor> seen = new HashSet<>();
    while (next() == Kind.TEXT) {
      FieldDescriptor field = field(type, token);
      if (field == null) {
        skip();
        continue;
      }
      if (!seen.add(field)) {
        throw invalid(in.position() + ": duplicate field " + in.raw());
      }
      if (in.peek() == Kind.NULL) {
        next();
      } else if (field.isRepeated()) {
        elements(message, field, depth);
      } else {
        single(message, field, depth);
      }
    }
    return message.build();
  }

  /// Passes over the value that comes next, however deep it is.
  private void skip() {
    int depth = 0;
    do {
      switch (next()) {
        case OBJECT, ARRAY -> depth++;
        case OBJECT_END, ARRAY_END -> depth--;
        default -> {}
      }
    } while (depth > 0);
  }

  private static @Nullable FieldDescriptor field(Descriptor type, String name) {
    for (FieldDescriptor field : type.getFields()) {
      if (field.getJsonName().equals(name)) {
        return field;
      }
    }
    return type.findFieldByName(name);
  }

  private void single(DynamicMessage.Builder message, FieldDescriptor field, int depth) {
    OneofDescriptor alternatives = field.getContainingOneof();
    if (alternatives != null && message.hasOneof(alternatives)) {
      throw invalid(
          in.position() + ": error parsing " + in.raw() + ", oneof " + alternatives.getFullName() + " is already set");
    }
    Object value = value(field, depth);
    if (value != null) {
      message.setField(field, value);
    }
  }

  private void elements(DynamicMessage.Builder message, FieldDescriptor field, int depth) {
    expect(Kind.ARRAY);
    while (in.peek() != Kind.ARRAY_END) {
      Object value = value(field, depth);
      if (value != null) {
        message.addRepeatedField(field, value);
      }
    }
    next();
  }

  /// Returns null for an unknown enum name, which counts as an unknown field.
  private @Nullable Object value(FieldDescriptor field, int depth) {
    if (field.getJavaType() == FieldDescriptor.JavaType.MESSAGE) {
      return message(field.getMessageType(), depth + 1);
    }
    Kind kind = next();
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
  private Kind next() {
    try {
      Kind kind = in.next();
      token = kind == Kind.TEXT ? in.text() : in.raw();
      return kind;
    } catch (CharacterCodingException malformed) {
      throw invalid("syntax error " + in.position() + ": invalid UTF-8 in string");
    }
  }

  private void expect(Kind kind) {
    if (next() != kind) {
      throw invalid("syntax error " + in.position() + ": unexpected token " + in.raw());
    }
  }

  private static EtcdException invalid(String text) {
    return EtcdException.of(GrpcCode.INVALID_ARGUMENT, "proto: " + text);
  }
}

package dev.kvorum.api;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;

/// Reads some fields of an encoded response for the logs, without copying it.
public final class EncodedFields {
  private EncodedFields() {}

  /// The value of a number or flag; 0 when the message has none.
  public static long number(Encoded message, int field) {
    return Seen.of(message, field).number();
  }

  /// How many times a field is there.
  public static int count(Encoded message, int field) {
    return Seen.of(message, field).times();
  }

  /// @param number the last value, of a field that is one
  private record Seen(int times, long number) {
    static Seen of(Encoded message, int field) {
      InputStream in = message.stream();
      int times = 0;
      long number = 0;
      try {
        while (in.available() > 0) {
          long tag = varint(in);
          boolean here = tag >>> 3 == field;
          times += here ? 1 : 0;
          switch ((int) tag & 7) {
            case ProtoReader.VARINT -> {
              long value = varint(in);
              number = here ? value : number;
            }
            case ProtoReader.LENGTH_DELIMITED -> in.skipNBytes(varint(in));
            case ProtoReader.FIXED64 -> in.skipNBytes(Long.BYTES);
            case ProtoReader.FIXED32 -> in.skipNBytes(Integer.BYTES);
            default -> throw new WireFormatException("wire type of tag " + tag);
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException("an answer of ours", e);
      }
      return new Seen(times, number);
    }

    private static long varint(InputStream in) throws IOException {
      long value = 0;
      for (int shift = 0; ; shift += 7) {
        int next = in.read();
        if (next < 0) {
          throw new EOFException();
        }
        value |= (long) (next & 0x7f) << shift;
        if (next < 0x80) {
          return value;
        }
      }
    }
  }
}

package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.Output;
import dev.kvorum.env.NativeText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An encoded protobuf message, whose fields are looked up where they lie.
///
/// Each look runs through the message; what is long and repeated is taken at once by [#messages].
final class Message {
  static final Message EMPTY = new Message(new byte[0]);

  private final byte[] array;
  private final int start;
  private final int end;

  Message(byte[] array) {
    this(array, 0, array.length);
  }

  private Message(byte[] array, int start, int end) {
    this.array = array;
    this.start = start;
    this.end = end;
  }

  /// A number, unsigned ones and enums by their bits; 0 when it is absent.
  long number(int field) throws WireFormatException {
    return reader().findNumber(field);
  }

  /// The numbers of a packed repeated field.
  List<Long> numbers(int field) throws WireFormatException {
    List<Long> all = new ArrayList<>();
    ProtoReader in = reader();
    while (in.find(field)) {
      in.numbers(all::add);
    }
    return all;
  }

  boolean truth(int field) throws WireFormatException {
    return number(field) != 0;
  }

  /// The message in this field; null when it is absent.
  @Nullable Message messageOrNull(int field) throws WireFormatException {
    Message found = null;
    ProtoReader in = reader();
    while (in.find(field)) {
      found = entered(in);
    }
    return found;
  }

  /// The same, where an absent one means one without fields.
  Message message(int field) throws WireFormatException {
    Message found = messageOrNull(field);
    return found == null ? EMPTY : found;
  }

  /// The `ResponseHeader`, which has the same field number in every response.
  Message header() throws WireFormatException {
    return message(Pb.RangeResponse.HEADER);
  }

  /// All messages of a repeated field, or its texts and byte strings: see [#content].
  List<Message> messages(int field) throws WireFormatException {
    List<Message> all = new ArrayList<>();
    ProtoReader in = reader();
    while (in.find(field)) {
      all.add(entered(in));
    }
    return all;
  }

  private Message entered(ProtoReader in) throws WireFormatException {
    ProtoReader inner = in.message();
    return new Message(array, inner.position(), inner.limit());
  }

  byte[] bytes(int field) throws WireFormatException {
    return message(field).content();
  }

  /// As [NativeText], which can hold any bytes.
  String text(int field) throws WireFormatException {
    return NativeText.decode(bytes(field));
  }

  /// All texts of a repeated field.
  List<String> texts(int field) throws WireFormatException {
    List<String> all = new ArrayList<>();
    for (Message each : messages(field)) {
      all.add(NativeText.decode(each.content()));
    }
    return all;
  }

  /// The encoded bytes of all fields, or the content of a string or bytes field.
  byte[] content() {
    return Arrays.copyOfRange(array, start, end);
  }

  void writeTo(Output out) {
    out.bytes(array, start, end - start);
  }

  ProtoReader reader() {
    return new ProtoReader(array, start, end);
  }
}

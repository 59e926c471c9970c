package dev.kvorum.ctl;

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
/// Field numbers are those of etcd's `rpc.proto`, `kv.proto` and `auth.proto`. Each look runs through the message; what
/// is long and repeated is taken at once by [#messages].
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
    long number = 0;
    ProtoReader in = reader();
    for (int next = in.next(); next != 0; next = in.next()) {
      if (next == field) {
        number = in.number();
      } else {
        in.skip();
      }
    }
    return number;
  }

  /// The numbers of a packed repeated field.
  List<Long> numbers(int field) throws WireFormatException {
    List<Long> all = new ArrayList<>();
    ProtoReader in = reader();
    for (int next = in.next(); next != 0; next = in.next()) {
      if (next == field) {
        in.numbers(all::add);
      } else {
        in.skip();
      }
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
    for (int next = in.next(); next != 0; next = in.next()) {
      if (next == field) {
        found = entered(in);
      } else {
        in.skip();
      }
    }
    return found;
  }

  /// The same, where an absent one means one without fields.
  Message message(int field) throws WireFormatException {
    Message found = messageOrNull(field);
    return found == null ? EMPTY : found;
  }

  /// All messages of a repeated field, or its texts and byte strings: see [#content].
  List<Message> messages(int field) throws WireFormatException {
    List<Message> all = new ArrayList<>();
    ProtoReader in = reader();
    for (int next = in.next(); next != 0; next = in.next()) {
      if (next == field) {
        all.add(entered(in));
      } else {
        in.skip();
      }
    }
    return all;
  }

  private Message entered(ProtoReader in) throws WireFormatException {
    int outer = in.enter();
    Message inner = new Message(array, in.position(), in.limit());
    in.leave(outer);
    return inner;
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

  /// The bytes of all fields; of what is no message, but text or bytes, these.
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

package dev.kvorum.ctl;

import dev.kvorum.api.GoJson;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.Output;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;

/// Writes JSON as Go's `encoding/json` does for etcd's answers: on one line, without what is zero, empty or absent, and
/// numbers of 64 bits bare.
///
/// Whole messages go by their [Shape]. What Go prints in another way than it came is put together by name, where zeros
/// are written, too.
final class Json {
  private final Output out;
  /// Whether something stands before what comes next.
  private boolean isFollowing;

  Json(Output out) {
    this.out = out;
  }

  Json begin(char bracket) {
    comma();
    out.text(Character.toString(bracket));
    isFollowing = false;
    return this;
  }

  Json end(char bracket) {
    out.text(Character.toString(bracket));
    isFollowing = true;
    return this;
  }

  /// The end of the line: nothing may be open.
  void line() {
    out.text("\n");
    isFollowing = false;
  }

  private void comma() {
    if (isFollowing) {
      out.text(",");
    }
    isFollowing = true;
  }

  /// What comes next belongs to `name`.
  Json name(String name) {
    comma();
    out.text("\"").text(name).text("\":");
    isFollowing = false;
    return this;
  }

  Json number(String name, long value) {
    return name(name).bare(Long.toString(value));
  }

  Json unsigned(String name, long value) {
    return name(name).bare(Long.toUnsignedString(value));
  }

  Json truth(String name, boolean value) {
    return name(name).bare(Boolean.toString(value));
  }

  Json text(String name, String value) {
    return name(name).text(value);
  }

  /// A text by itself, in a list.
  Json text(String value) {
    StringBuilder quoted = new StringBuilder(value.length() + 2);
    GoJson.quote(value, quoted);
    return bare(quoted.toString());
  }

  Json bytes(byte[] value) {
    return bare('"' + new String(Base64.getEncoder().encode(value), StandardCharsets.ISO_8859_1) + '"');
  }

  /// A value that is JSON already.
  Json bare(String value) {
    comma();
    out.text(value);
    return this;
  }

  /// A whole message.
  Json message(Shape shape, Message message) throws WireFormatException {
    begin('{');
    if (!shape.wrapper().isEmpty()) {
      name(shape.wrapper()).begin('{');
    }
    fields(shape, message);
    if (!shape.wrapper().isEmpty()) {
      end('}');
    }
    return end('}');
  }

  /// The fields of `message` as if they belonged to the object that is open.
  Json fields(Shape shape, Message message) throws WireFormatException {
    for (Shape.Field field : shape.fields()) {
      if (field.isRepeated()) {
        list(field, message.messages(field.number()));
      } else {
        single(field, message);
      }
    }
    return this;
  }

  private void list(Shape.Field field, List<Message> all) throws WireFormatException {
    if (all.isEmpty()) {
      return;
    }
    name(field.name()).begin('[');
    for (Message each : all) {
      if (field.kind() == Shape.Kind.MESSAGE) {
        message(field.shape(), each);
      } else {
        text(new String(each.content(), StandardCharsets.UTF_8));
      }
    }
    end(']');
  }

  private void single(Shape.Field field, Message message) throws WireFormatException {
    int number = field.number();
    switch (field.kind()) {
      case SIGNED, UNSIGNED, TRUTH -> {
        long value = message.number(number);
        if (value != 0) {
          name(field.name()).bare(numeral(field.kind(), value));
        }
      }
      case TEXT, BYTES -> {
        byte[] value = message.bytes(number);
        if (value.length > 0 && field.kind() == Shape.Kind.BYTES) {
          name(field.name()).bytes(value);
        } else if (value.length > 0) {
          text(field.name(), new String(value, StandardCharsets.UTF_8));
        }
      }
      case MESSAGE -> {
        Message value = message.messageOrNull(number);
        if (value != null) {
          name(field.name()).message(field.shape(), value);
        }
      }
    }
  }

  private static String numeral(Shape.Kind kind, long value) {
    return switch (kind) {
      case TRUTH -> "true";
      case UNSIGNED -> Long.toUnsignedString(value);
      default -> Long.toString(value);
    };
  }
}

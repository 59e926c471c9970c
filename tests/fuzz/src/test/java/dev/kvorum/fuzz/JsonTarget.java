package dev.kvorum.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.stream.JsonToken;
import dev.kvorum.api.GoJson;
import dev.kvorum.api.JsonReader;
import dev.kvorum.server.gateway.GatewayTarget;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// [JsonReader], which reads stored records, tokens and the answers of peers. It accepts the objects that Gson accepts
/// in its strict mode, and finds the same values in them.
final class JsonTarget implements Target {
  private static final int DEPTH_MAX = 100;

  /// With the requests of the gateway, which shares the scanner.
  static Target create() {
    return new Group(Stream.concat(Stream.of(new JsonTarget()), GatewayTarget.all()).toList());
  }

  @Override
  public int inputBytesMax() {
    return 1 << 14;
  }

  @Override
  public List<byte[]> seeds() {
    String text = "{\"ID\": 7, \"a\": [null, true, -1.5e+3, {}], \"urls\": " + GoJson.quoteAll(List.of("é<\"\n")) + "}";
    return List.of(text.getBytes(StandardCharsets.UTF_8));
  }

  @Override
  public void run(byte[] input) throws IOException {
    String text = new String(input, StandardCharsets.UTF_8);
    Object expected = readWithGson(text);
    Map<String, @Nullable Object> object;
    try {
      object = JsonReader.object(text);
    } catch (IOException refused) {
      assertThat(expected instanceof Map<?, ?>).as("Gson accepts what is refused with %s", refused).isFalse();
      throw refused;
    }
    // Gson refuses numbers of more than a thousand characters, and some of more than 19 digits
    if (expected != null || !text.matches("(?s).*\\d{20}.*")) {
      assertThat(object).isEqualTo(expected);
    }
    for (Map.Entry<String, String> member : JsonReader.rawMembers(text).entrySet()) {
      assertThat(JsonReader.unquote(GoJson.quote(member.getValue()))).isEqualTo(member.getValue());
      JsonReader.unquote(member.getValue());
    }
  }

  /// @return null for a refusal
  private static @Nullable Object readWithGson(String text) {
    var in = new com.google.gson.stream.JsonReader(new StringReader(" " + text)); // or it skips a byte order mark
    in.setStrictness(com.google.gson.Strictness.STRICT);
    in.setNestingLimit(DEPTH_MAX);
    try {
      Object value = valueOf(in);
      return in.peek() == JsonToken.END_DOCUMENT ? value : null;
    } catch (IOException refused) {
      return null;
    }
  }

  private static @Nullable Object valueOf(com.google.gson.stream.JsonReader in) throws IOException {
    return switch (in.peek()) {
      case BEGIN_OBJECT -> {
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        for (in.beginObject(); in.hasNext(); ) {
          members.put(in.nextName().toLowerCase(Locale.ROOT), valueOf(in));
        }
        in.endObject();
        yield members;
      }
      case BEGIN_ARRAY -> {
        List<@Nullable Object> elements = new ArrayList<>();
        for (in.beginArray(); in.hasNext(); ) {
          elements.add(valueOf(in));
        }
        in.endArray();
        yield elements;
      }
      case STRING -> in.nextString();
      case NUMBER -> new JsonReader.Literal(in.nextString());
      case BOOLEAN -> in.nextBoolean();
      default -> {
        in.nextNull();
        yield null;
      }
    };
  }
}

package dev.kvorum.recipes;

import dev.kvorum.api.GoJson;
import dev.kvorum.api.JsonReader;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyValue;
import java.io.IOException;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// The keys and values of Go's `naming/endpoints`: `service/id` is `{"Op":0,"Addr":"host:port","Metadata":null}`.
final class ServiceCodec {
  /// Go's `Op` for a deletion. Go's resolver and older releases ignore it, and wait for the deletion of the key.
  private static final String LEAVING = "{\"Op\":1,";
  private static final String PRESENT = "{\"Op\":0,";

  private ServiceCodec() {}

  static String prefix(String service) {
    if (Names.require(service, "the name of the service").endsWith("/")) {
      throw new IllegalArgumentException("the name of a service must not end with a slash: " + service);
    }
    return service + "/";
  }

  static Bytes encode(ServiceInstance instance) {
    String metadata =
        new TreeMap<>(instance.metadata())
            .entrySet().stream()
                .map(member -> GoJson.quote(member.getKey()) + ":" + GoJson.quote(member.getValue()))
                .collect(Collectors.joining(",", "{", "}"));
    return Bytes.of(
        PRESENT + "\"Addr\":" + GoJson.quote(instance.address()) + ",\"Metadata\":"
            + (instance.metadata().isEmpty() ? "null" : metadata) + "}");
  }

  /// The last value of an instance that leaves on purpose. A watch cannot tell a revoked lease from an expired one.
  static Bytes leaving(Bytes encoded) {
    return Bytes.of(LEAVING + encoded.text().substring(PRESENT.length()));
  }

  static boolean isLeaving(KeyValue stored) {
    return stored.value().startsWith(Bytes.of(LEAVING));
  }

  /// @throws InvalidValueException if the value is not an endpoint with an address
  static ServiceInstance decode(String prefix, KeyValue stored, Consumer<String> warnings) {
    String key = stored.key().text();
    try {
      Map<String, String> members = new TreeMap<>(String.CASE_INSENSITIVE_ORDER); // as Go matches names
      members.putAll(JsonReader.rawMembers(StoredText.value(stored, warnings)));
      String address = members.getOrDefault("Addr", "");
      if (!address.startsWith("\"")) {
        throw new IOException("expected a string in \"Addr\"");
      }
      Map<String, String> metadata = metadata(members.getOrDefault("Metadata", "null"));
      return new ServiceInstance(StoredText.name(prefix, stored, warnings), JsonReader.unquote(address), metadata);
    } catch (IOException | IllegalArgumentException e) {
      throw new InvalidValueException(key, "not an instance of a service: " + e.getMessage(), e);
    }
  }

  private static Map<String, String> metadata(String json) throws IOException {
    if (!json.startsWith("{")) {
      return json.equals("null") ? Map.of() : Map.of("value", JsonReader.unquote(json));
    }
    Map<String, String> members = JsonReader.rawMembers(json);
    for (Map.Entry<String, String> member : members.entrySet()) {
      member.setValue(JsonReader.unquote(member.getValue()));
    }
    return members;
  }
}

package dev.kvorum.server.cluster;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.PeerApi.ServerVersions;
import dev.kvorum.state.schema.Version;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/// The JSON of the version and hash requests, in Go's format. A hash omits fields that are zero.
final class PeerJson {
  private PeerJson() {}

  static String versions(ServerVersions versions) {
    JsonObject answer = new JsonObject();
    answer.addProperty("etcdserver", versions.server().toString());
    answer.addProperty("etcdcluster", textOr(versions.cluster(), "not_decided"));
    answer.addProperty("storage", textOr(versions.storage(), "unknown"));
    return answer.toString();
  }

  private static String textOr(@Nullable Version version, String otherwise) {
    return version == null ? otherwise : version.toString();
  }

  /// @throws IOException when `json` does not say which version the server is of
  static ServerVersions readVersions(String json) throws IOException {
    JsonObject answer = object(json);
    Version server = version(answer, "etcdserver");
    if (server == null) {
      throw new IOException("no version of a server: " + answer.get("etcdserver"));
    }
    return new ServerVersions(server, version(answer, "etcdcluster"), version(answer, "storage"));
  }

  private static @Nullable Version version(JsonObject object, String name) {
    JsonElement value = object.get(name);
    return value != null && value.isJsonPrimitive() ? Version.parse(value.getAsString()) : null;
  }

  /// The question for the hash at `revision`.
  static String revision(long revision) {
    return number(new JsonObject(), "revision", revision).toString();
  }

  /// @throws IOException when `json` is no such question
  static long readRevision(String json) throws IOException {
    return number(object(json), "revision");
  }

  static String hash(KeyHash hash) {
    JsonObject answer = new JsonObject();
    answer.add("header", number(new JsonObject(), "revision", hash.currentRevision()));
    number(answer, "hash", Integer.toUnsignedLong(hash.hash()));
    number(answer, "compact_revision", hash.compactRevision());
    number(answer, "hash_revision", hash.hashRevision());
    return answer.toString();
  }

  /// @throws IOException when `json` holds no hash
  static KeyHash readHash(String json) throws IOException {
    JsonObject answer = object(json);
    return new KeyHash(
        answer.get("header") instanceof JsonObject header ? number(header, "revision") : 0,
        (int) number(answer, "hash"),
        number(answer, "compact_revision"),
        number(answer, "hash_revision"));
  }

  private static JsonObject number(JsonObject to, String name, long value) {
    if (value != 0) {
      to.addProperty(name, value);
    }
    return to;
  }

  private static long number(JsonObject object, String name) throws IOException {
    JsonElement value = object.get(name);
    try {
      return value == null || value.isJsonNull() ? 0 : value.getAsLong();
    } catch (NumberFormatException | UnsupportedOperationException | IllegalStateException e) {
      throw new IOException("no number: " + name, e);
    }
  }

  private static JsonObject object(String json) throws IOException {
    try {
      if (JsonParser.parseString(json) instanceof JsonObject object) {
        return object;
      }
    } catch (JsonParseException e) {
      throw new IOException("no JSON: " + e.getMessage(), e);
    }
    throw new IOException("no JSON object");
  }
}

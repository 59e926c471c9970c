package dev.kvorum.server.cluster;

import dev.kvorum.api.JsonReader;
import dev.kvorum.api.JsonWriter;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.PeerApi.ServerVersions;
import dev.kvorum.state.schema.Version;
import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// The JSON of the version and hash requests, in Go's format. A hash omits fields that are zero.
final class PeerJson {
  private PeerJson() {}

  static String versions(ServerVersions versions) {
    return new JsonWriter()
        .text("etcdserver", versions.server().toString())
        .text("etcdcluster", textOr(versions.cluster(), "not_decided"))
        .text("storage", textOr(versions.storage(), "unknown"))
        .finish();
  }

  private static String textOr(@Nullable Version version, String otherwise) {
    return version == null ? otherwise : version.toString();
  }

  /// @throws IOException when `json` does not say which version the server is of
  static ServerVersions readVersions(String json) throws IOException {
    Map<String, @Nullable Object> answer = JsonReader.object(json);
    Version server = version(answer, "etcdserver");
    if (server == null) {
      throw new IOException("no version of a server: " + answer.get("etcdserver"));
    }
    return new ServerVersions(server, version(answer, "etcdcluster"), version(answer, "storage"));
  }

  private static @Nullable Version version(Map<String, @Nullable Object> object, String name) {
    return object.get(name) instanceof String text ? Version.parse(text) : null;
  }

  /// The question for the hash at `revision`.
  static String revision(long revision) {
    return number(new JsonWriter(), "revision", revision).finish();
  }

  /// @throws IOException when `json` is no such question
  static long readRevision(String json) throws IOException {
    return JsonReader.signed(JsonReader.object(json), "revision");
  }

  static String hash(KeyHash hash) {
    JsonWriter answer = new JsonWriter();
    answer.nested("header", number(new JsonWriter(), "revision", hash.currentRevision()));
    number(answer, "hash", Integer.toUnsignedLong(hash.hash()));
    number(answer, "compact_revision", hash.compactRevision());
    number(answer, "hash_revision", hash.hashRevision());
    return answer.finish();
  }

  /// @throws IOException when `json` holds no hash
  static KeyHash readHash(String json) throws IOException {
    Map<String, @Nullable Object> answer = JsonReader.object(json);
    return new KeyHash(
        JsonReader.signed(JsonReader.nested(answer, "header"), "revision"),
        (int) JsonReader.signed(answer, "hash"),
        JsonReader.signed(answer, "compact_revision"),
        JsonReader.signed(answer, "hash_revision"));
  }

  private static JsonWriter number(JsonWriter to, String name, long value) {
    return value == 0 ? to : to.signed(name, value);
  }
}

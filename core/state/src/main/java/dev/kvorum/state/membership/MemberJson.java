package dev.kvorum.state.membership;

import dev.kvorum.api.JsonReader;
import dev.kvorum.api.JsonWriter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The JSON forms of members, byte for byte as Go writes them: in the `members` bucket, in the context of configuration
/// changes, and in the member list that peers request.
public final class MemberJson {
  private MemberJson() {}

  /// `{"id":…,"peerURLs":[…],"isLearner":true,"name":"…","clientURLs":[…]}`, the last three only when they say
  /// something.
  public static String encode(ClusterMember member) {
    return write(member).finish();
  }

  /// All of `members`, in their order.
  public static String encodeAll(List<ClusterMember> members) {
    return members.stream().map(MemberJson::encode).collect(Collectors.joining(",", "[", "]"));
  }

  /// Reads what [#encodeAll] wrote; `null` is a list of none. @throws IOException when `json` is no list of members
  public static List<ClusterMember> decodeAll(String json) throws IOException {
    List<ClusterMember> members = new ArrayList<>();
    for (Map<String, @Nullable Object> object : JsonReader.objects(json)) {
      members.add(member(object));
    }
    return members;
  }

  /// The context of a promotion: only the member's ID and the promotion flag.
  public static String encodePromotion(long id) {
    return write(new ClusterMember(id, null, false, "", List.of())).flag("isPromote", true).finish();
  }

  /// Unknown fields are passed over. @throws IOException when `json` is no member
  public static ClusterMember decode(String json) throws IOException {
    return member(JsonReader.object(json));
  }

  /// Reads what [#encode] or [#encodePromotion] wrote.
  static Context decodeContext(String json) throws IOException {
    Map<String, @Nullable Object> object = JsonReader.object(json);
    return new Context(member(object), JsonReader.flag(object, "ispromote"));
  }

  record Context(ClusterMember member, boolean isPromote) {}

  private static JsonWriter write(ClusterMember member) {
    JsonWriter out = new JsonWriter().unsigned("id", member.id()).texts("peerURLs", member.peerUrls());
    if (member.isLearner()) {
      out.flag("isLearner", true);
    }
    if (!member.name().isEmpty()) {
      out.text("name", member.name());
    }
    if (!member.clientUrls().isEmpty()) {
      out.texts("clientURLs", member.clientUrls());
    }
    return out;
  }

  private static ClusterMember member(Map<String, @Nullable Object> object) throws IOException {
    List<String> clientUrls = JsonReader.texts(object, "clienturls");
    return new ClusterMember(
        JsonReader.unsigned(object, "id"),
        JsonReader.texts(object, "peerurls"),
        JsonReader.flag(object, "islearner"),
        JsonReader.text(object, "name"),
        clientUrls == null ? List.of() : clientUrls);
  }
}

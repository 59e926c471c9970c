package dev.kvorum.state;

import static dev.kvorum.api.ProtoReader.LENGTH_DELIMITED;
import static dev.kvorum.api.ProtoReader.VARINT;

import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.state.request.Request;
import org.jspecify.annotations.Nullable;

/// Entries that etcd 3.5 and older wrote for the v2 store: a member's name and URLs, and the cluster version.
///
/// They never parse as an `InternalRaftRequest`: their path is in the field of its range, and no message starts with a
/// slash. Any other unparsable entry is damage, and must stop the member.
///
/// Source: etcd `server/internal/legacyv2`.
final class LegacyV2Codec {
  private static final int ID = 1;
  private static final int METHOD = 2;
  private static final int PATH = 3;

  private LegacyV2Codec() {}

  /// @return null when `data` is no such entry
  static @Nullable Proposal decode(byte[] data) {
    long id = 0;
    String method = "";
    String path = "";
    try {
      ProtoReader in = new ProtoReader(data);
      for (int field = in.next(); field != 0; field = in.next()) {
        if (field == ID && in.is(VARINT)) {
          id = in.number();
        } else if (field == METHOD && in.is(LENGTH_DELIMITED)) {
          method = in.text();
        } else if (field == PATH && in.is(LENGTH_DELIMITED)) {
          path = in.text();
        } else {
          in.skip();
        }
      }
    } catch (WireFormatException neither) {
      return null;
    }
    boolean isMetadata = method.equals("PUT") && path.startsWith("/") && isMetadata(path);
    return isMetadata ? new Proposal(RequestHeader.of(id), new Request.LegacyV2(method, path)) : null;
  }

  private static boolean isMetadata(String path) {
    return path.contains("/members/") ? path.endsWith("/attributes") : path.endsWith("/version");
  }

  static byte[] encode(long id, Request.LegacyV2 request) {
    ProtoWriter out = new ProtoWriter(64);
    out.number(ID, id);
    out.text(METHOD, request.method());
    out.text(PATH, request.path());
    return out.toByteArray();
  }
}

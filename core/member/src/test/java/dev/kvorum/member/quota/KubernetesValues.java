package dev.kvorum.member.quota;

import dev.kvorum.api.ProtoWriter;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.request.Request;

/// Puts of objects in the encoding of `kube-apiserver`.
final class KubernetesValues {
  private KubernetesValues() {}

  static Request.Put pod(String key, int bodyBytes) {
    return object(key, "Pod", bodyBytes, false);
  }

  static Request.Put deletedPod(String key, int bodyBytes) {
    return object(key, "Pod", bodyBytes, true);
  }

  static Request.Put lease(String key, int bodyBytes) {
    return object(key, "Lease", bodyBytes, false);
  }

  static Request.Put compactionKey(long revision) {
    return Request.Put.of(Bytes.utf8("compact_rev_key"), Bytes.utf8(Long.toString(revision)));
  }

  private static Request.Put object(String key, String kind, int bodyBytes, boolean isDeleted) {
    ProtoWriter out = new ProtoWriter(64);
    out.append(new byte[] {'k', '8', 's', 0}, 0, 4);
    int type = out.open(1);
    out.text(1, "v1");
    out.text(2, kind);
    out.close(type);
    int raw = out.open(2);
    int metadata = out.open(1);
    out.text(1, "name");
    if (isDeleted) {
      int timestamp = out.open(9);
      out.number(1, 1_800_000_000);
      out.close(timestamp);
      out.number(10, 30);
    }
    out.close(metadata);
    out.bytes(2, new byte[bodyBytes]);
    out.close(raw);
    return Request.Put.of(Writes.bytes(key), Bytes.wrap(out.toByteArray()));
  }
}

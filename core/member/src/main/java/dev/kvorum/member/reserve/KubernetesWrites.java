package dev.kvorum.member.reserve;

import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.request.Request;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// Recognizes what `kube-apiserver` stores. The request that marks an object as deleted has the same form as every
/// other update, so only the value shows the difference. An encrypted or malformed value is not recognized.
///
/// Sources: `k8s.io/apiserver`, `storage/etcd3/compact.go` and `registry/generic/registry/store.go`.
final class KubernetesWrites {
  private static final Bytes COMPACTION_KEY = Bytes.utf8("compact_rev_key");
  private static final int REVISION_DIGITS_MAX = 19;

  /// Custom resources are stored as JSON without spaces.
  private static final byte[] JSON_DELETION = Bytes.utf8("\"deletionTimestamp\":\"").array();

  /// Other objects are this prefix and a `runtime.Unknown`.
  private static final Bytes PROTOBUF_PREFIX = Bytes.utf8("k8s\0");

  private static final int UNKNOWN_TYPE_META = 1;
  private static final int UNKNOWN_RAW = 2;
  private static final int TYPE_META_KIND = 2;
  private static final int OBJECT_METADATA = 1;
  private static final int METADATA_DELETION_TIMESTAMP = 9;

  private KubernetesWrites() {}

  static boolean isCompactionKey(Request.Put put) {
    return put.key().equals(COMPACTION_KEY) && put.value().size() <= REVISION_DIGITS_MAX;
  }

  static boolean isBeingDeleted(Bytes value) {
    if (!value.isEmpty() && value.at(0) == '{') {
      return contains(value.array(), JSON_DELETION);
    }
    return field(value, UNKNOWN_RAW, OBJECT_METADATA, METADATA_DELETION_TIMESTAMP) != null;
  }

  /// Controllers elect their leader with these objects, and nodes report that they are alive.
  static boolean isLease(Bytes value) {
    ProtoReader kind = field(value, UNKNOWN_TYPE_META, TYPE_META_KIND);
    byte[] lease = Bytes.utf8("Lease").array();
    return kind != null && Arrays.equals(value.array(), kind.position(), kind.limit(), lease, 0, lease.length);
  }

  /// The content of a nested field, or null if `value` does not have it.
  private static @Nullable ProtoReader field(Bytes value, int... path) {
    if (!value.startsWith(PROTOBUF_PREFIX)) {
      return null;
    }
    ProtoReader reader = new ProtoReader(value.array(), PROTOBUF_PREFIX.size(), value.size());
    try {
      for (int number : path) {
        if (!reader.find(number)) {
          return null;
        }
        reader = reader.message();
      }
      return reader;
    } catch (WireFormatException malformed) {
      return null;
    }
  }

  private static boolean contains(byte[] text, byte[] part) {
    for (int at = 0; at + part.length <= text.length; at++) {
      if (text[at] == part[0] && Arrays.equals(text, at, at + part.length, part, 0, part.length)) {
        return true;
      }
    }
    return false;
  }
}

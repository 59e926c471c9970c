package dev.kvorum.member.watch;

import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest.FilterType;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.keys.Event;
import dev.kvorum.state.keys.KeyRange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/// The changes that a watcher asks for, and in which form.
record WatchFilter(KeyRange keys, boolean noPut, boolean noDelete, boolean prevKv) {
  /// As in etcd, an empty key stands for the lowest key.
  static WatchFilter of(WatchCreateRequest request) {
    byte[] key = request.getKey().isEmpty() ? new byte[] {0} : request.getKey().toByteArray();
    return new WatchFilter(
        KeyRange.decode(Bytes.wrap(key), Bytes.wrap(request.getRangeEnd().toByteArray())),
        request.getFiltersValueList().contains(FilterType.NOPUT_VALUE),
        request.getFiltersValueList().contains(FilterType.NODELETE_VALUE),
        request.getPrevKv());
  }

  byte[] begin() {
    return keys.start().array();
  }

  /// The first key above the range; null for no end.
  byte @Nullable [] end() {
    if (keys.isSingle()) {
      return Arrays.copyOf(begin(), begin().length + 1);
    }
    Bytes end = keys.end();
    return end == null ? IntervalTree.UNBOUNDED : end.array();
  }

  boolean acceptsTypeOf(Event event) {
    return !(event.type() == Event.Type.DELETE ? noDelete : noPut);
  }
}

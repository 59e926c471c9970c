package dev.kvorum.member.lease;

import com.google.protobuf.BytesValue;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvorum.member.peer.PeerMethod;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The call with which a follower forwards many renewals to a Kvorum leader. The request has the lease IDs, and the
/// response has the results of [LeaseKeeper#renew] in the same order. Both are 64-bit numbers, big-endian.
final class RenewalBatch {
  static final PeerMethod<BytesValue, BytesValue> METHOD =
      new PeerMethod<>("renew-leases", BytesValue.parser(), BytesValue.parser());

  /// Half of what a request between members may hold.
  static final int LEASES_MAX = 4_096;

  private RenewalBatch() {}

  static BytesValue encode(List<Long> numbers) {
    ByteBuffer bytes = ByteBuffer.allocate(numbers.size() * Long.BYTES);
    numbers.forEach(bytes::putLong);
    return BytesValue.of(UnsafeByteOperations.unsafeWrap(bytes.array()));
  }

  static List<Long> decode(BytesValue message) {
    ByteBuffer bytes = message.getValue().asReadOnlyByteBuffer();
    List<Long> numbers = new ArrayList<>(bytes.remaining() / Long.BYTES);
    while (bytes.remaining() >= Long.BYTES) {
      numbers.add(bytes.getLong());
    }
    return numbers;
  }
}

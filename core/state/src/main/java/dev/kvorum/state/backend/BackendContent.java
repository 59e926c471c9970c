package dev.kvorum.state.backend;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.bolt.Bucket;
import dev.kvorum.bolt.ChecksumOptions;
import dev.kvorum.bolt.Tx;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.env.GoQuote;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/// What the checksums need to know about etcd's schema.
final class BackendContent implements ChecksumOptions.Content {
  private static final int KEY_BYTES_MAX = 128;

  /// The consistent index.
  @Override
  public long version(Tx state) throws CorruptionException {
    Bucket meta = state.bucket(BucketName.META.bytes());
    byte[] value = meta == null ? null : meta.get(MetaKey.CONSISTENT_INDEX.array());
    return value == null || value.length != Long.BYTES ? 0 : ByteBuffer.wrap(value).getLong();
  }

  @Override
  public @Nullable String name(byte[] key, byte[] value) {
    if (!RevisionKey.isValid(key, key.length)) {
      return null;
    }
    String revision = "revision " + RevisionKey.main(key);
    try {
      ProtoReader in = new ProtoReader(value);
      byte[] name = in.next() == Pb.KeyValue.KEY ? in.bytes() : null;
      // With a damaged length, the key would include a part of the value.
      if (name == null || in.next() != Pb.KeyValue.CREATE_REVISION) {
        return revision;
      }
      String text = new String(name, 0, Math.min(name.length, KEY_BYTES_MAX), StandardCharsets.UTF_8);
      return GoQuote.of(text) + " at " + revision;
    } catch (WireFormatException damaged) {
      return revision;
    }
  }
}

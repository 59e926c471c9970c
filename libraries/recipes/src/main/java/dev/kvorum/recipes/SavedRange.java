package dev.kvorum.recipes;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;

/// One range in a [SnapshotFile], and the format of that file: a header line, the source, the ranges, and a CRC-32C of
/// all that. Lists and byte strings begin with their length. Numbers are big-endian.
///
/// @param snapshot may have more keys than those of the range
record SavedRange(KeyRange range, Instant time, Snapshot snapshot) {
  private static final Bytes HEADER = Bytes.of("kvorum keys 1\n");

  boolean covers(KeyRange other) {
    return range.equals(other)
        || (range.contains(other.key())
            && (other.end().isEmpty() || other.end().equals(range.end()) || range.contains(other.end())));
  }

  static void writeAll(OutputStream file, String source, List<SavedRange> ranges) throws IOException {
    CheckedOutputStream checked = new CheckedOutputStream(new BufferedOutputStream(file), new CRC32C());
    DataOutputStream out = new DataOutputStream(checked);
    out.write(HEADER.toByteArray());
    write(out, Bytes.of(source));
    out.writeInt(ranges.size());
    for (SavedRange each : ranges) {
      each.write(out);
    }
    out.writeInt((int) checked.getChecksum().getValue());
    out.flush();
  }

  static List<SavedRange> readAll(InputStream file, String source) throws IOException {
    CheckedInputStream checked = new CheckedInputStream(new BufferedInputStream(file), new CRC32C());
    DataInputStream in = new DataInputStream(checked);
    if (!Bytes.of(in.readNBytes(HEADER.size())).equals(HEADER)) {
      throw new IOException("it is damaged, or of another kind");
    }
    String found = readBytes(in).text();
    List<SavedRange> ranges = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      ranges.add(read(in));
    }
    if ((int) checked.getChecksum().getValue() != in.readInt()) {
      throw new IOException("it is damaged");
    }
    if (!found.equals(source)) {
      throw new IOException("its keys are from " + found + ", and not from " + source);
    }
    return ranges;
  }

  private void write(DataOutputStream out) throws IOException {
    List<KeyValue> keys = snapshot.keysIn(range);
    write(out, range.key());
    write(out, range.end());
    out.writeLong(time.toEpochMilli());
    out.writeLong(snapshot.revision());
    out.writeInt(keys.size());
    for (KeyValue each : keys) {
      write(out, each.key());
      write(out, each.value());
      for (long number : new long[] {each.createRevision(), each.modRevision(), each.version(), each.lease()}) {
        out.writeLong(number);
      }
    }
  }

  private static SavedRange read(DataInputStream in) throws IOException {
    KeyRange range = new KeyRange(readBytes(in), readBytes(in));
    Instant time = Instant.ofEpochMilli(in.readLong());
    long revision = in.readLong();
    List<KeyValue> keys = new ArrayList<>();
    for (int left = in.readInt(); left > 0; left--) {
      keys.add(new KeyValue(readBytes(in), readBytes(in), in.readLong(), in.readLong(), in.readLong(), in.readLong()));
    }
    return new SavedRange(range, time, Snapshot.of(revision, keys));
  }

  private static void write(DataOutputStream out, Bytes bytes) throws IOException {
    out.writeInt(bytes.size());
    out.write(bytes.toByteArray());
  }

  private static Bytes readBytes(DataInputStream in) throws IOException {
    int length = in.readInt();
    byte[] bytes = in.readNBytes(Math.max(0, length));
    if (bytes.length != length) {
      throw new EOFException();
    }
    return Bytes.of(bytes);
  }
}

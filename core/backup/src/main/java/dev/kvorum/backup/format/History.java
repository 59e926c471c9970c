package dev.kvorum.backup.format;

import dev.kvorum.api.backuppb.SegmentHeader;
import dev.kvorum.env.FailureReason;
import dev.kvorum.env.store.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The objects of one cluster in a store. Thread-safe. Every failure names the object or the directory.
///
/// @param id random, because a restored cluster can have the cluster ID of its ancestor
public record History(ObjectStore store, BackupKeys keys, long clusterId, int id) {
  private static final String FORMAT = "v1/";
  private static final Pattern DIRECTORY = Pattern.compile("([0-9a-f]{16})-([0-9a-f]{8})/");

  public static List<History> all(ObjectStore store, BackupKeys keys) throws IOException {
    List<History> all = new ArrayList<>();
    for (ObjectStore.Item item : list(store, "")) {
      Matcher name = DIRECTORY.matcher(item.name());
      if (name.matches()) {
        long clusterId = HexFormat.fromHexDigitsToLong(name.group(1));
        all.add(new History(store, keys, clusterId, HexFormat.fromHexDigits(name.group(2))));
      }
    }
    return all;
  }

  public String name() {
    return HexFormat.of().toHexDigits(clusterId) + "-" + HexFormat.of().toHexDigits(id);
  }

  private String root() {
    return name() + "/" + FORMAT;
  }

  /// The object's name in the store.
  public String pathOf(ObjectName object) {
    return root() + object.directory() + object;
  }

  /// For messages about a segment of which only the sequence number is known.
  public String pathOf(long sequence) {
    return String.format(Locale.ROOT, "%s%s%012d-*", root(), ObjectName.logDirectory(sequence), sequence);
  }

  public DamagedObjectException damaged(ObjectName object, String problem) {
    return new DamagedObjectException(pathOf(object) + " " + problem);
  }

  /// A reader that ignored the objects of a later format would take an old state for the latest one.
  public void requireKnownFormat() throws IOException {
    for (ObjectStore.Item item : list(store, name() + "/")) {
      if (item.name().matches("v\\d+/") && !item.name().equals(FORMAT)) {
        throw new IOException(name() + "/" + item.name() + " has a format that needs a newer release of Kvorum");
      }
    }
  }

  /// Oldest first, and relative to the history.
  public List<String> logDirectories() throws IOException {
    return list(store, root() + ObjectName.LOG_DIRECTORY).stream()
        .filter(item -> item.name().matches("\\d{9}/"))
        .map(item -> ObjectName.LOG_DIRECTORY + item.name())
        .toList();
  }

  /// With their sizes. Files of other programs are left out.
  public NavigableMap<ObjectName, Long> objectsIn(String directory) throws IOException {
    NavigableMap<ObjectName, Long> objects = new TreeMap<>();
    for (ObjectStore.Item item : list(store, root() + directory)) {
      ObjectName name = ObjectName.parse(item.name());
      if (name != null && name.directory().equals(directory)) {
        objects.put(name, item.sizeBytes());
      }
    }
    return objects;
  }

  public NavigableMap<ObjectName, Long> snapshots() throws IOException {
    return objectsIn(ObjectName.SNAPSHOT_DIRECTORY);
  }

  /// The last segment, or null. The cost does not depend on the length of the log.
  public @Nullable ObjectName tail() throws IOException {
    for (String directory : logDirectories().reversed()) {
      NavigableMap<ObjectName, Long> segments = objectsIn(directory);
      if (!segments.isEmpty()) {
        return segments.lastKey();
      }
    }
    return null;
  }

  private static List<ObjectStore.Item> list(ObjectStore store, String directory) throws IOException {
    try {
      return store.list(directory);
    } catch (IOException e) {
      throw failure("list " + (directory.isEmpty() ? "the store" : directory), e);
    }
  }

  /// @param random must be secure if there are keys
  public void write(ObjectName object, long sizeBytes, ObjectStore.Content content, RandomGenerator random)
      throws IOException {
    try {
      store.put(pathOf(object), sizeBytes, out -> ObjectEncoder.encode(object, content, keys, random, out));
    } catch (IOException e) {
      throw failure("write " + pathOf(object), e);
    }
  }

  /// What `content` has received is verified only when this method returns.
  public void read(ObjectName object, OutputStream content) throws IOException {
    try {
      decode(object, content);
    } catch (IOException e) {
      throw named(object, e);
    }
  }

  private void decode(ObjectName object, OutputStream content) throws IOException {
    try (InputStream in = store.open(pathOf(object))) {
      ObjectDecoder.decode(object, in, keys, content);
    }
  }

  /// Whether the object is encrypted with another key than those of the key file. Reads only its header.
  public boolean needsOtherKey(ObjectName object) throws IOException {
    if (keys.isEmpty()) {
      return false;
    }
    try (InputStream in = store.open(pathOf(object))) {
      in.readNBytes(Encryption.MAGIC.length);
      Encryption.readHeader(in, keys, object);
      return false;
    } catch (WrongKeyException | DamagedObjectException e) {
      return true;
    } catch (NoSuchFileException expiredMeanwhile) {
      return false;
    } catch (IOException e) {
      throw named(object, e);
    }
  }

  public Segment readSegment(ObjectName object) throws IOException {
    try {
      return Segment.decode(object, content -> decode(object, content));
    } catch (IOException e) {
      throw named(object, e);
    }
  }

  /// Verifies the whole segment, but needs no memory for the entries of a large one.
  public SegmentHeader readHeader(ObjectName segment) throws IOException {
    try {
      return Segment.decodeHeader(segment, content -> decode(segment, content));
    } catch (IOException e) {
      throw named(segment, e);
    }
  }

  /// The stored bytes of a segment.
  public byte[] fetch(ObjectName object) throws IOException {
    try (InputStream in = store.open(pathOf(object))) {
      return in.readAllBytes();
    } catch (IOException e) {
      throw named(object, e);
    }
  }

  public Segment decodeSegment(ObjectName object, byte[] stored) throws IOException {
    try {
      return Segment.decode(
          object, content -> ObjectDecoder.decode(object, new ByteArrayInputStream(stored), keys, content));
    } catch (IOException e) {
      throw named(object, e);
    }
  }

  private IOException named(ObjectName object, IOException failure) {
    return switch (failure) {
      case NoSuchFileException e -> damaged(object, "is missing");
      case DamagedObjectException e -> damaged(object, String.valueOf(e.getMessage()));
      case WrongKeyException e -> new WrongKeyException(pathOf(object) + " " + e.getMessage());
      default -> failure("copy " + pathOf(object), failure);
    };
  }

  public void delete(List<ObjectName> objects) throws IOException {
    try {
      if (!objects.isEmpty()) {
        store.delete(objects.stream().map(this::pathOf).toList());
      }
    } catch (IOException e) {
      throw failure("delete in " + root() + objects.getFirst().directory(), e);
    }
  }

  public void discardUploads(String directory) throws IOException {
    try {
      store.discardUploads(root() + directory);
    } catch (IOException e) {
      throw failure("discard the unfinished uploads in " + root() + directory, e);
    }
  }

  private static IOException failure(String action, IOException cause) {
    return new IOException("cannot " + action + ": " + FailureReason.sentence(cause), cause);
  }
}

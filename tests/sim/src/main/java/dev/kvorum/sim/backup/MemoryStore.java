package dev.kvorum.sim.backup;

import dev.kvorum.env.store.ObjectStore;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// The content of the simulated store. Judges read it directly, and members through a [StoreConnection].
public final class MemoryStore implements ObjectStore {
  private final NavigableMap<String, byte[]> objects = new TreeMap<>();

  /// Mutable, by name.
  public NavigableMap<String, byte[]> objects() {
    return objects;
  }

  @Override
  public List<Item> list(String directory) {
    List<Item> items = new ArrayList<>();
    Map.Entry<String, byte[]> next = objects.ceilingEntry(directory);
    while (next != null && next.getKey().startsWith(directory)) {
      String name = next.getKey().substring(directory.length());
      String child = name.substring(0, name.indexOf('/') + 1);
      items.add(child.isEmpty() ? new Item(name, next.getValue().length) : new Item(child, 0));
      next = objects.higherEntry(child.isEmpty() ? next.getKey() : directory + child + Character.MAX_VALUE);
    }
    return items;
  }

  @Override
  public InputStream open(String name) throws IOException {
    byte[] bytes = objects.get(name);
    if (bytes == null) {
      throw new NoSuchFileException(name);
    }
    return new ByteArrayInputStream(bytes);
  }

  @Override
  public void put(String name, long sizeHintBytes, Content content) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    content.writeTo(bytes);
    objects.put(name, bytes.toByteArray());
  }

  @Override
  public void delete(List<String> names) {
    names.forEach(objects::remove);
  }

  @Override
  public void discardUploads(String directory) {}
}

package dev.kvorum.interop.trial;

import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Host;
import dev.kvorum.rig.Node;
import dev.kvorum.testing.Await;
import java.io.File;
import java.io.FileFilter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/// An encrypted backup in a directory. The URL names a symbolic link, which leads to itself during an outage.
record FaultyFileStore(Path link, Path root, Path keyFile) implements FaultyStore {
  static FaultyFileStore create(Path directory) throws IOException {
    Path root = Files.createDirectories(directory.resolve("objects"));
    Path keyFile = Files.writeString(directory.resolve("key"), "0123456789abcdef".repeat(4));
    return new FaultyFileStore(Files.createSymbolicLink(directory.resolve("link"), root), root, keyFile);
  }

  @Override
  public String url() {
    return "file://" + link;
  }

  @Override
  public Host host() {
    return Host.LOOPBACK;
  }

  @Override
  public SortedMap<String, String> objects() throws IOException {
    SortedMap<String, String> objects = new TreeMap<>();
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path file : paths.filter(Files::isRegularFile).toList()) {
        CRC32C crc = new CRC32C();
        crc.update(Files.readAllBytes(file));
        objects.put(root.relativize(file).toString(), crc.getValue() + " " + Files.getLastModifiedTime(file));
      }
    }
    return objects;
  }

  @Override
  public void download(String name, Path file) throws IOException {
    Files.copy(root.resolve(name), file);
  }

  @Override
  public void setAvailable(boolean isAvailable) {
    try {
      Path next = Files.createSymbolicLink(link.resolveSibling("next"), isAvailable ? root : link);
      Files.move(next, link, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public Runnable stall() {
    setAvailable(false);
    return () -> setAvailable(true);
  }

  @Override
  public Node killDuringUpload(Cluster cluster) {
    File snapshots = new File(root.toFile().listFiles()[0], "v1/snapshots");
    List<File> old = List.of(snapshots.listFiles());
    FileFilter isPartial = file -> file.getName().endsWith(".upload") && file.length() > 0 && !old.contains(file);
    for (int attempt = 0; attempt < 20; attempt++) {
      Await.until("a snapshot is uploaded", () -> snapshots.listFiles(isPartial).length > 0);
      Node leader = cluster.leader();
      leader.pause();
      if (snapshots.listFiles(isPartial).length > 0) {
        leader.kill();
        return leader;
      }
      leader.resume();
    }
    throw new IllegalStateException("each upload ended before the leader was paused");
  }

  @Override
  public void close() {}
}

package dev.kvorum.rig;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One end of a TCP connection on this machine, as Linux lists it in `/proc`.
record TcpSocket(String inode) {
  /// Null if there is no such socket.
  static @Nullable TcpSocket find(int localPort, int remotePort) {
    String local = ":%04X".formatted(localPort);
    String remote = ":%04X".formatted(remotePort);
    for (Path table : List.of(Path.of("/proc/net/tcp6"), Path.of("/proc/net/tcp"))) {
      try (Stream<String> lines = Files.exists(table) ? Files.lines(table) : Stream.empty()) {
        for (String line : lines.filter(line -> line.contains(local)).toList()) {
          String[] columns = line.strip().split(" +");
          if (columns[1].endsWith(local) && columns[2].endsWith(remote)) {
            return new TcpSocket(columns[9]);
          }
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return null;
  }

  boolean belongsTo(ChildProcess process) {
    try (Stream<Path> descriptors = Files.list(Path.of("/proc/" + process.pid() + "/fd"))) {
      return descriptors.anyMatch(this::isTargetOf);
    } catch (IOException | UncheckedIOException | RigException _) {
      return false; // the process does not run
    }
  }

  private boolean isTargetOf(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString().equals("socket:[" + inode + "]");
    } catch (IOException _) {
      return false; // closed meanwhile
    }
  }
}

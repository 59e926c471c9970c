package dev.kvorum.utl;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;

/// A database with some keys, as `snapshot save` writes it.
final class SavedDb {
  private SavedDb() {}

  /// @param puts of one key each, from revision 2 on
  static Path write(Path file, int puts) throws Exception {
    Path live = file.resolveSibling("live");
    byte[] pages;
    try (StateMachine machine = StateMachine.open(Disks.preferLinux(), live, StateOptions.defaults())) {
      for (int i = 1; i <= puts; i++) {
        machine.applier().apply(i, 1, RequestHeader.of(i), put("key" + i, "value"));
      }
      machine.keys().committed(machine.backend().write(machine.backend().take()));
      pages = pagesOf(machine);
    }
    Files.delete(live);
    Files.write(file, pages);
    return Files.write(file, MessageDigest.getInstance("SHA-256").digest(pages), StandardOpenOption.APPEND);
  }

  private static byte[] pagesOf(StateMachine machine) throws IOException {
    try (BackendSnapshot snapshot = machine.backend().openSnapshot()) {
      ByteBuffer pages = ByteBuffer.allocate((int) snapshot.sizeBytes());
      while (pages.hasRemaining()) {
        snapshot.read(pages);
      }
      return pages.array();
    }
  }

  static Request put(String key, String value) {
    return Request.Put.of(Bytes.utf8(key), Bytes.utf8(value));
  }
}

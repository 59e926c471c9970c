package dev.kvorum.env.store;

import dev.kvorum.env.Disk;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.nio.file.Path;
import java.text.ParseException;

/// The address of an [ObjectStore]. Its `toString` is the URL, which holds no secret.
public sealed interface StoreUrl {
  /// @throws ParseException with a reason for the user
  static StoreUrl parse(String text) throws ParseException {
    if (!text.startsWith("file:///")) {
      throw new ParseException("a backup URL must begin with file:/// or s3://", 0);
    }
    return new Directory(NativeText.path(text.substring("file://".length())));
  }

  /// Quick, and makes no request to the store.
  ObjectStore open(Disk disk) throws IOException;

  /// `file:///path`.
  record Directory(Path path) implements StoreUrl {
    @Override
    public ObjectStore open(Disk disk) {
      return new FileStore(disk, path);
    }

    @Override
    public String toString() {
      return "file://" + NativeText.text(path);
    }
  }
}

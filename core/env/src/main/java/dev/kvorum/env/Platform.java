package dev.kvorum.env;

import java.io.File;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/// The few facts in which Windows differs from all Unix systems. What only Linux has is behind [Linux].
public final class Platform {
  public static final boolean IS_WINDOWS = File.separatorChar == '\\';

  private Platform() {}

  /// The directory for temporary files if `TMPDIR` is not set.
  public static String temporaryDirectory() {
    return IS_WINDOWS ? System.getProperty("java.io.tmpdir") : "/tmp";
  }

  /// The attributes with which a file or directory is created. On Windows, it inherits the rights of its directory.
  ///
  /// @param permissions such as `rw-------`
  public static FileAttribute<?>[] createdWith(String permissions) {
    return IS_WINDOWS
        ? new FileAttribute<?>[0]
        : new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))};
  }
}

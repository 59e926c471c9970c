package dev.kvorum.node.log;

/// When a [RotatingFile] starts a new file, and which old files it keeps.
///
/// @param maxMegabytes the size at which a new file starts; 0 means 100
/// @param maxAgeDays 0 keeps old files of any age
/// @param maxBackups 0 keeps any number of old files
/// @param localTime whether the names of old files have the local time instead of UTC
/// @param compress whether old files are compressed with gzip
public record Rotation(int maxMegabytes, int maxAgeDays, int maxBackups, boolean localTime, boolean compress) {
  /// Starts a new file at 100 MB, and keeps all old files.
  public static final Rotation DEFAULT = new Rotation(100, 0, 0, false, false);
}

package dev.kvorum.env;

import java.nio.file.Path;
import java.util.regex.Pattern;

/// Names such as `/dev/stdout` and `/dev/fd/63`, which stand for a descriptor and not for an entry of a directory.
public final class DescriptorPaths {
  private static final Pattern NAMES = Pattern.compile("/dev/std(in|out|err)|/(dev|proc/[^/]+)/fd/\\d+");

  private DescriptorPaths() {}

  public static boolean matches(Path path) {
    return NAMES.matcher(path.toString()).matches();
  }
}

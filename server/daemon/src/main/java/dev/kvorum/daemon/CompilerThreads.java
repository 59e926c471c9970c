package dev.kvorum.daemon;

import dev.kvorum.env.Linux;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/// Lets requests interrupt the JIT compilers (ADR 14). Linux runs a waking thread at once if the running one has longer
/// time slices. The compilers keep their share of the processors, and those that start later inherit the length.
final class CompilerThreads {
  private static final long SLICE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private CompilerThreads() {}

  static void lengthenTimeSlices(Linux linux) {
    try (DirectoryStream<Path> threads = Files.newDirectoryStream(Path.of("/proc/self/task"))) {
      for (Path thread : threads) {
        if (isCompiler(thread)) {
          linux.setTimeSlice(Integer.parseInt(String.valueOf(thread.getFileName())), SLICE_NANOS);
        }
      }
    } catch (IOException withoutProc) {
      // the compilers keep the usual slices
    }
  }

  private static boolean isCompiler(Path thread) {
    try {
      return Files.readString(thread.resolve("comm"), StandardCharsets.ISO_8859_1).startsWith(" CompilerThre", 2);
    } catch (IOException ended) {
      return false;
    }
  }
}

package dev.kvorum.env.linux;

import dev.kvorum.env.DiskFile;
import dev.kvorum.env.MemoryDisk;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;

/// A copy of the start of a file in native memory, which is read like a mapped file.
final class NativeMirror implements MemoryDisk.Mirror {
  private final Arena scope = Arena.ofShared();
  private final MemorySegment memory;

  NativeMirror(long length) {
    memory = scope.allocate(length, Long.BYTES);
  }

  @Override
  public void write(long position, byte[] source, int at, int length) {
    long fitting = Math.min(length, memory.byteSize() - position);
    if (fitting > 0) {
      MemorySegment.copy(source, at, memory, ValueLayout.JAVA_BYTE, position, (int) fitting);
    }
  }

  @Override
  public DiskFile.Mapping mapping(Runnable onClose) {
    return new NativeMapping(
        memory.asReadOnly(),
        null,
        () -> {
          onClose.run();
          scope.close();
        });
  }
}

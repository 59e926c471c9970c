package dev.kvorum.env.linux;

import dev.kvorum.env.Disk;
import dev.kvorum.env.Linux;
import dev.kvorum.env.MemoryDisk;
import java.io.IOException;

/// The implementation that [Linux#find] loads by its name. Creating it makes no native call.
public final class NativeLinux implements Linux {
  @Override
  public Disk disk() {
    return new LinuxDisk();
  }

  @Override
  public Disk warmUpDisk(long mapBytesMax) {
    return new MemoryDisk(length -> new NativeMirror(Math.min(length, mapBytesMax)));
  }

  @Override
  public void lockMemory() throws IOException {
    Posix.lockMemory();
  }
}

package dev.kvorum.env.linux;

import dev.kvorum.env.ChildProcess;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Linux;
import dev.kvorum.env.MemoryDisk;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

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

  @Override
  public void shortenTimeSlices(Predicate<String> threadNames) {
    TimeSlices.shorten(threadNames);
  }

  @Override
  public void restoreSignal(int number) {
    Posix.restoreSignal(number);
  }

  @Override
  public void dieOf(int signalNumber) {
    Posix.dieOf(signalNumber);
  }

  @Override
  public Datagrams sendTo(String path) throws IOException {
    return new UnixDatagrams(path);
  }

  @Override
  public ChildProcess start(String file, List<String> arguments, List<String> environment, Set<Integer> descriptors)
      throws IOException {
    return NativeProcess.start(file, arguments, environment, descriptors);
  }
}

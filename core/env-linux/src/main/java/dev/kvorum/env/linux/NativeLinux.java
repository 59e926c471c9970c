package dev.kvorum.env.linux;

import dev.kvorum.env.ChildProcess;
import dev.kvorum.env.Disk;
import dev.kvorum.env.Linux;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/// The implementation that [Linux#find] loads by its name. Creating it makes no native call.
public final class NativeLinux implements Linux {
  @Override
  public Disk disk() {
    return new LinuxDisk();
  }

  @Override
  public void lockMemory() throws IOException {
    Posix.lockMemory();
  }

  @Override
  public void setTimeSlice(int threadId, long nanos) {
    TimeSlices.set(threadId, nanos);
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

  @Override
  public ArrayFunction findFunction(Path library, String name) throws IOException {
    MemorySegment function = SymbolTable.find(library, name);
    return (pointer, array) -> Posix.call(function, pointer, array);
  }
}

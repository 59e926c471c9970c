package dev.kvorum.interop;

import dev.kvorum.embed.Kvorum;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import java.util.List;

/// A program that runs one embedded member with etcd's flags. Its JVM has no native access, so the member uses the
/// portable disk.
final class PortableMember {
  private PortableMember() {}

  static Program program() {
    return new Program(
        "portable",
        List.of(
            Commands.jdkProgram("java"), "-XX:TieredStopAtLevel=1", "-cp",
            System.getProperty("java.class.path"), PortableMember.class.getName()));
  }

  public static void main(String[] flags) throws InterruptedException {
    Kvorum.Builder builder = Kvorum.builder().onFailure(Throwable::printStackTrace);
    for (String flag : flags) {
      String[] nameAndValue = flag.substring("--".length()).split("=", 2);
      builder.flag(nameAndValue[0], nameAndValue[1]);
    }
    Kvorum member = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(member::close));
    System.out.println(Node.READY);
    Thread.currentThread().join();
  }
}

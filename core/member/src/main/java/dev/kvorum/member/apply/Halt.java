package dev.kvorum.member.apply;

/// How a loop says that it cannot go on: the disk failed, or we are wrong somewhere. The member stops, the JVM does not.
@FunctionalInterface
public interface Halt {
  void because(String what, Throwable cause);
}

package dev.kvorum.interop.trial;

import dev.kvorum.interop.RealPrograms;
import dev.kvorum.rig.Commands;
import dev.kvorum.rig.Node;
import java.util.ArrayList;
import java.util.List;

/// The real `etcdctl`, pointed at one member.
final class Etcdctl {
  private Etcdctl() {}

  /// @param arguments separated by spaces
  /// @throws IllegalStateException if the command fails
  static String run(Node node, String arguments) {
    List<String> words = new ArrayList<>();
    words.add(RealPrograms.directory().resolve("etcdctl").toString());
    words.addAll(List.of("--endpoints=" + node.clientUrl(), "--dial-timeout=30s", "--command-timeout=30s"));
    words.addAll(List.of(arguments.split(" ")));
    return Commands.run(words).strip();
  }
}

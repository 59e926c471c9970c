package dev.kvorum.junit;

import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Where members run, by JUnit's configuration parameters.
///
/// @param server `embedded`, `child` or the path of a program
/// @param java the Java of the child JVM; null to search for one
record ServerChoice(String server, @Nullable String java) {
  static final String SERVER = "kvorum.junit.server";
  static final String JAVA = "kvorum.junit.java";
  /// The oldest Java that runs the module `embed`.
  static final int EMBED_JAVA = 21;
  static final String NO_MANUAL_CLOCK =
      "a manual clock needs embedded members, because members in another process wait on sockets in real time: run"
          + " the test on Java 21 or newer, without " + SERVER;

  private static final String EMBEDDED = "embedded";
  private static final String CHILD = "child";

  /// @throws ExtensionConfigurationException if this JVM is too old for the choice
  static ServerChoice of(ExtensionContext context) {
    return by(context::getConfigurationParameter);
  }

  static ServerChoice by(Function<String, Optional<String>> parameters) {
    int version = Runtime.version().feature();
    String server = parameter(parameters, SERVER).orElse(version >= EMBED_JAVA ? EMBEDDED : CHILD);
    if (server.equals(EMBEDDED) && version < EMBED_JAVA) {
      throw new ExtensionConfigurationException(
          SERVER + "=embedded needs Java 21 or newer, and the tests run on Java " + version + ": remove the setting to"
              + " run the members in a child JVM");
    }
    return new ServerChoice(server, parameter(parameters, JAVA).orElse(null));
  }

  /// A build tool may pass an unset property as an empty one.
  private static Optional<String> parameter(Function<String, Optional<String>> parameters, String name) {
    return parameters.apply(name).map(String::strip).filter(value -> !value.isEmpty());
  }

  boolean hasManualClock() {
    return server.equals(EMBEDDED);
  }

  /// Returns when the cluster serves. A start that fails leaves nothing behind.
  Backend start(ClusterSpec spec) {
    return switch (server) {
      case EMBEDDED -> EmbeddedBackend.start(spec);
      case CHILD -> ChildBackend.start(ChildJvm.shared(java), spec);
      default -> ProgramBackend.start(Programs.find(server), spec);
    };
  }
}

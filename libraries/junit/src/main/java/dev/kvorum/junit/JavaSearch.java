package dev.kvorum.junit;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/// Finds a Java that can run the module `embed`. It reads each installation's `release` file, and starts no process.
///
/// @param ownHome the Java of this JVM
/// @param root the root of the file system
record JavaSearch(Path ownHome, Map<String, String> environment, Path userHome, Path root) {
  private static final Pattern VERSION = Pattern.compile("^JAVA_VERSION=\"?(?:1\\.)?(\\d{1,4})", Pattern.MULTILINE);
  /// For example `JAVA_HOME`, `JAVA_HOME_21_X64` of GitHub Actions, `JDK21` and `GRAALVM_HOME`.
  private static final Pattern VARIABLE = Pattern.compile(".*(JAVA|JDK|JRE|GRAALVM).*", Pattern.CASE_INSENSITIVE);
  private static final Pattern TOOLCHAIN = Pattern.compile("<jdkHome>([^<]+)</jdkHome>");
  private static final List<String> SYSTEM_FOLDERS =
      List.of(
          "usr/lib/jvm", "usr/lib64/jvm", "usr/java", "usr/local", "opt/java", "opt",
          "Library/Java/JavaVirtualMachines", "opt/homebrew/opt", "usr/local/opt");
  private static final List<String> USER_FOLDERS =
      List.of(
          ".sdkman/candidates/java", ".jdks", ".gradle/jdks", ".asdf/installs/java", ".local/share/mise/installs/java",
          "Library/Java/JavaVirtualMachines");
  /// In Windows' `Program Files`.
  private static final List<String> VENDOR_FOLDERS =
      List.of("Java", "Eclipse Adoptium", "Microsoft", "Amazon Corretto", "Zulu", "BellSoft", "Semeru");
  /// Where an installation has its home: directly, on macOS, in Homebrew, in conda, and in Kvorum's release archive.
  private static final List<String> HOMES =
      List.of("", "Contents/Home", "libexec/openjdk.jdk/Contents/Home", "lib/jvm", "runtime");

  static JavaSearch ofThisMachine() {
    Path ownHome = Path.of(System.getProperty("java.home"));
    return new JavaSearch(ownHome, System.getenv(), Path.of(System.getProperty("user.home")), Path.of("/"));
  }

  private record Installation(Path home, Path java, int version) {
    boolean isNewEnough() {
      return version >= ServerChoice.EMBED_JAVA;
    }

    @Override
    public String toString() {
      return "Java " + version + " in " + home;
    }
  }

  /// The `java` program of the first installation that is new enough.
  ///
  /// @param setting the only place to look; null to search
  /// @throws ExtensionConfigurationException if there is none
  Path find(@Nullable String setting) {
    List<Path> places =
        setting == null ? usualPlaces() : Programs.path(setting).map(JavaSearch::home).stream().toList();
    List<Installation> found = places.stream().flatMap(place -> installation(place).stream()).distinct().toList();
    Optional<Installation> usable = found.stream().filter(Installation::isNewEnough).findFirst();
    if (usable.isPresent()) {
      return usable.get().java();
    }
    String seen = found.stream().map(Installation::toString).collect(Collectors.joining(", "));
    if (setting != null) {
      throw new ExtensionConfigurationException(
          ServerChoice.JAVA + "=" + setting + " must be the home of Java 21 or newer, but "
              + (found.isEmpty() ? "it has no bin/java with a release file" : "it is " + seen));
    }
    throw new ExtensionConfigurationException(
        """
        The etcd server needs Java 21 or newer, and the search found only: %s. Do one of these:
          - Run the tests on Java 21 or newer.
          - Install Java 21 or newer in the usual place, for example with "sdk install java" or from adoptium.net.
          - Set the system property kvorum.junit.java, or the variable KVORUM_JAVA_HOME, to the home of such a Java.
          - Set the system property kvorum.junit.server to the path of Kvorum's release archive, or of etcd.\
        """
            .formatted(seen));
  }

  private List<Path> usualPlaces() {
    List<Path> places = new ArrayList<>();
    Programs.path(environment.get("KVORUM_JAVA_HOME")).ifPresent(places::add);
    places.add(ownHome);
    Map<String, String> variables = new TreeMap<>(String.CASE_INSENSITIVE_ORDER); // as on Windows
    variables.putAll(environment);
    variables.forEach(
        (name, value) -> {
          if (VARIABLE.matcher(name).matches()) {
            Programs.path(value).ifPresent(places::add);
          }
        });
    for (String program : List.of("java", "etcd")) {
      Programs.onPath(program, variables.get("PATH")).forEach(path -> places.add(home(path)));
    }
    Matcher toolchains = TOOLCHAIN.matcher(read(userHome.resolve(".m2/toolchains.xml")));
    while (toolchains.find()) {
      Programs.path(toolchains.group(1)).ifPresent(places::add);
    }
    List<Path> folders = new ArrayList<>();
    USER_FOLDERS.forEach(folder -> folders.add(userHome.resolve(folder)));
    SYSTEM_FOLDERS.forEach(folder -> folders.add(root.resolve(folder)));
    Programs.path(variables.get("ProgramFiles"))
        .ifPresent(programs -> VENDOR_FOLDERS.forEach(folder -> folders.add(programs.resolve(folder))));
    folders.forEach(folder -> places.addAll(Programs.children(folder)));
    return places;
  }

  /// For a program in `bin`, or a link to one, the directory above `bin`. For anything else, the path itself.
  private static Path home(Path path) {
    try {
      return Files.isRegularFile(path) ? path.toRealPath().resolve("../..").normalize() : path;
    } catch (IOException e) {
      return path;
    }
  }

  private static Optional<Installation> installation(Path place) {
    for (String below : HOMES) {
      Path home = place.resolve(below);
      Optional<Path> java = Programs.executable(home.resolve("bin/java"));
      Matcher version = VERSION.matcher(java.isPresent() ? read(home.resolve("release")) : "");
      if (java.isPresent() && version.find()) {
        return Optional.of(new Installation(home, java.get(), Integer.parseInt(version.group(1))));
      }
    }
    return Optional.empty();
  }

  private static String read(Path file) {
    try {
      return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
    } catch (IOException e) {
      return "";
    }
  }
}

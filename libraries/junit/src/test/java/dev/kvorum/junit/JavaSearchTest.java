package dev.kvorum.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class JavaSearchTest {
  private final Map<String, String> environment = new HashMap<>();
  private Path root;
  private JavaSearch search;

  @BeforeEach
  void runOnJava17(@TempDir Path directory) throws IOException {
    root = directory.toRealPath();
    install("usr/lib/jvm/java-17", "17.0.15");
    install("usr/lib/jvm/java-8", "1.8.0_452");
    search = new JavaSearch(root.resolve("usr/lib/jvm/java-17"), environment, root.resolve("home"), root);
  }

  private Path install(String home, String version) throws IOException {
    Path java = program(home + "/bin/java");
    Files.writeString(root.resolve(home).resolve("release"), "IMPLEMENTOR=\"x\"\nJAVA_VERSION=\"" + version + "\"\n");
    return java;
  }

  private Path program(String path) throws IOException {
    Path file = root.resolve(path);
    Files.createDirectories(file.getParent());
    assertThat(Files.createFile(file).toFile().setExecutable(true)).isTrue();
    return file;
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "usr/lib/jvm/temurin-21", "Library/Java/JavaVirtualMachines/zulu-21.jdk/Contents/Home",
        "opt/homebrew/opt/openjdk/libexec/openjdk.jdk/Contents/Home", "Program Files/Eclipse Adoptium/jdk-21",
        "home/.sdkman/candidates/java/21-tem", "home/.gradle/jdks/21", "opt/kvorum/runtime"
      })
  void findsAJavaInAUsualFolder(String home) throws IOException {
    environment.put("PROGRAMFILES", root.resolve("Program Files").toString());
    Path java = install(home, "21");

    assertThat(search.find(null)).isEqualTo(java);
  }

  @ParameterizedTest
  @ValueSource(strings = {"KVORUM_JAVA_HOME", "JAVA_HOME", "JAVA_HOME_21_X64", "JDK21"})
  void prefersAVariableToTheFolders(String variable) throws IOException {
    install("usr/lib/jvm/temurin-25", "25.0.1");
    Path java = install("elsewhere", "21.0.2");
    environment.put(variable, root.resolve("elsewhere").toString());

    assertThat(search.find(null)).isEqualTo(java);
  }

  @Test
  void followsALinkOnThePath() throws IOException {
    Path java = install("elsewhere", "25-ea");
    Files.createSymbolicLink(Files.createDirectory(root.resolve("links")).resolve("java"), java);
    environment.put("PATH", "missing::" + root.resolve("links"));

    assertThat(search.find(null)).isEqualTo(java);
  }

  @Test
  void findsTheJavaOfAnArchiveOnThePath() throws IOException {
    Path java = install("kvorum/runtime", "25");
    environment.put("PATH", program("kvorum/bin/etcd").resolveSibling("").toString());

    assertThat(search.find(null)).isEqualTo(java);
  }

  @Test
  void readsMavensToolchains() throws IOException {
    Path java = install("elsewhere", "21");
    Files.writeString(
        Files.createDirectories(root.resolve("home/.m2")).resolve("toolchains.xml"),
        "<toolchains><jdkHome>${env.X}</jdkHome><jdkHome>" + root.resolve("elsewhere") + "</jdkHome></toolchains>");

    assertThat(search.find(null)).isEqualTo(java);
  }

  @Test
  void theSettingIsAHomeOrAProgramAndHasNoFallback() throws IOException {
    Path java = install("opt/jdk", "21");

    assertThat(search.find(root.resolve("opt/jdk").toString())).isEqualTo(java);
    assertThat(search.find(java.toString())).isEqualTo(java);
    assertThatThrownBy(() -> search.find(root.resolve("usr/lib/jvm/java-8").toString()))
        .hasMessageContaining("must be the home of Java 21 or newer, but it is Java 8 in");
  }

  @Test
  void saysWhatToDoIfThereIsNoNewerJava() {
    assertThatThrownBy(() -> search.find(null))
        .hasMessageContainingAll(
            "needs Java 21 or newer", "Java 17 in " + root, "kvorum.junit.java", "KVORUM_JAVA_HOME", "archive");
  }
}

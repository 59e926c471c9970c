package dev.kvorum.jars;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.module.ModuleDescriptor;
import java.lang.module.ModuleFinder;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ContentsTest {
  private static final String METADATA =
      "module-info\\.class|META-INF/(MANIFEST\\.MF|LICENSE|NOTICE|licenses/.*|maven/dev\\.kvorum/.*)";

  @ParameterizedTest
  @CsvSource({
    "client, dev/kvorum/(client/(rpc/)?|api/(doctor/|net/|tls/)?)[^/]+",
    "embed, dev/kvorum/embed/.*|META-INF/services/dev\\.kvorum\\.embed\\..*",
    "junit, dev/kvorum/junit/.*",
    "recipes, dev/kvorum/recipes/.*",
    "grpc-resolver, dev/kvorum/grpc/.*",
    "spring-boot-starter, dev/kvorum/spring/.*|META-INF/.*spring.*",
    "spring-cloud-discovery, dev/kvorum/discovery/.*|META-INF/.*spring.*"
  })
  void aJarHasNothingOutsideItsOwnPackages(String artifact, String own) throws IOException {
    List<String> files = Jars.files(Jars.of(artifact));

    assertThat(files).contains("META-INF/LICENSE");
    assertThat(files).filteredOn(Pattern.compile(own + "|" + METADATA).asMatchPredicate().negate()).isEmpty();
  }

  /// Maven does not compile a module again when only its Java version has changed. Run `mvn clean` in that case.
  @ParameterizedTest
  @CsvSource({
    "client, 17", "embed, 21", "junit, 17", "recipes, 17", "grpc-resolver, 17", "spring-boot-starter, 17",
    "spring-cloud-discovery, 17"
  })
  void theClassesLoadOnTheOldestSupportedJava(String artifact, int java) throws IOException {
    Set<String> tooNew = new TreeSet<>();
    try (ZipFile jar = new ZipFile(Jars.of(artifact).toFile())) {
      for (ZipEntry entry : Collections.list(jar.entries())) {
        String name = entry.getName();
        if (name.endsWith(".class") && !name.contains("/internal/env/linux/") && javaOf(jar, entry) > java) {
          tooNew.add(name.replaceFirst("/[^/]*$", ""));
        }
      }
    }
    assertThat(tooNew).isEmpty();
  }

  /// The major version of a class file is in its bytes 6 and 7, and is 44 more than the version of Java.
  private static int javaOf(ZipFile jar, ZipEntry classFile) throws IOException {
    try (InputStream in = jar.getInputStream(classFile)) {
      return ByteBuffer.wrap(in.readNBytes(8)).getShort(6) - 44;
    }
  }

  @Test
  void embedWasRelocatedOnceAndNamesWhatItContains() throws IOException {
    List<String> files = Jars.files(Jars.of("embed"));

    assertThat(Jars.files(Jars.of("embed").resolveSibling("original-" + Jars.of("embed").getFileName())))
        .noneMatch(file -> file.contains("/internal/"));
    assertThat(files).contains("META-INF/NOTICE", "dev/kvorum/embed/internal/env/linux/NativeLinux.class");
  }

  @ParameterizedTest
  @ValueSource(strings = {"embed", "junit", "recipes"})
  void aModuleExportsOnlyThePackageOfItsName(String artifact) {
    String name = "dev.kvorum." + artifact;
    ModuleDescriptor module = ModuleFinder.of(Jars.of(artifact)).find(name).orElseThrow().descriptor();

    assertThat(module.exports()).map(ModuleDescriptor.Exports::source).containsExactly(name);
  }

  @ParameterizedTest
  @CsvSource({"client, Etcd", "embed, Kvorum", "junit, EtcdTest", "recipes, Mutex"})
  void theSourcesHaveThePublicPackage(String artifact, String type) throws IOException {
    assertThat(Jars.files(Jars.of(artifact, "-sources"))).contains("dev/kvorum/" + artifact + "/" + type + ".java");
  }

  @ParameterizedTest
  @CsvSource({
    "client, ''", "embed, client", "junit, embed client", "recipes, client", "grpc-resolver, recipes grpc-api",
    "spring-boot-starter, client recipes spring-boot-starter",
    "spring-cloud-discovery, spring-boot-starter spring-cloud-starter-loadbalancer",
    "bom, client embed junit recipes grpc-resolver spring-boot-starter spring-cloud-discovery"
  })
  void aPomStandsAloneAndBringsOnlyWhatItNeeds(String artifact, String expected) throws IOException {
    String pom = Files.readString(Jars.pom(artifact));
    List<String> brought =
        Pattern.compile("(?s)<dependency>.*?<artifactId>(.*?)<.*?</dependency>").matcher(pom).results()
            .filter(dependency -> !dependency.group().matches("(?s).*(<scope>provided|<optional>true).*"))
            .map(dependency -> dependency.group(1))
            .toList();

    assertThat(pom).contains("<name>Kvorum ", "<description>", "<license>").doesNotContain("<parent>", "<profile>");
    assertThat(String.join(" ", brought)).isEqualTo(expected);
  }
}

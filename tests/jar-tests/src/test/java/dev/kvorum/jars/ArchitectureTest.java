package dev.kvorum.jars;

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/// The rules of ARCHITECTURE.md, checked on the bytecode. They are here because this module is built after the others.
class ArchitectureTest {
  /// Which of our modules each module may use, beyond itself: the table of ARCHITECTURE.md.
  private static final Map<String, Set<String>> EDGES =
      Map.ofEntries(
          Map.entry("testing", Set.of()),
          Map.entry("env", Set.of()),
          Map.entry("env-linux", Set.of("env")),
          Map.entry("sim-disk", Set.of("env")),
          Map.entry("cli", Set.of("env", "env-linux")),
          Map.entry("protos", Set.of()),
          Map.entry("api", Set.of()),
          Map.entry("raft", Set.of("env")),
          Map.entry("bolt", Set.of("env")),
          Map.entry("wal", Set.of("env", "api", "raft")),
          Map.entry("state", Set.of("env", "api", "protos", "bolt")),
          Map.entry("member", Set.of("env", "api", "protos", "raft", "bolt", "wal", "state")),
          Map.entry("healing", coreAnd()),
          Map.entry("backup", coreAnd()),
          Map.entry("inspect", coreAnd("backup")),
          Map.entry("sim", coreAnd("healing", "backup", "sim-disk")),
          Map.entry("config", Set.of("env", "api")),
          Map.entry("node", coreAnd("healing", "backup", "inspect")),
          Map.entry("console", Set.of()),
          Map.entry("server", coreAnd("healing", "backup", "inspect", "config", "node", "client")),
          Map.entry("proxy", coreAnd("config", "node", "server")),
          Map.entry("daemon", coreAnd("env-linux", "config", "node", "client", "server", "proxy", "console")),
          Map.entry("s3", Set.of("env", "api")),
          Map.entry("client", Set.of("api")),
          Map.entry("embed", coreAnd("config", "node", "server", "client")),
          Map.entry("junit", Set.of("api", "client", "embed")),
          Map.entry("recipes", Set.of("api", "client")),
          Map.entry("grpc-resolver", Set.of("api", "client", "recipes")),
          Map.entry("spring-boot-starter", Set.of("api", "client", "recipes", "junit")),
          Map.entry("spring-cloud-discovery", Set.of("client", "recipes", "spring-boot-starter")),
          Map.entry("recipe-faults", Set.of("api", "client", "recipes", "embed", "sim")),
          Map.entry("rig", Set.of("protos", "testing")),
          Map.entry("client-tests", Set.of()),
          Map.entry("jar-tests", Set.of()),
          Map.entry("ctl", Set.of("env", "env-linux", "cli", "api", "client")),
          Map.entry("utl", coreAnd("backup", "env-linux", "cli", "config")),
          Map.entry("dist", Set.of("ctl", "utl", "daemon", "s3")),
          Map.entry("interop", Set.of("env", "api", "protos", "state", "sim", "client", "embed", "junit")),
          Map.entry("interop/beside", Set.of("client")),
          Map.entry("bench", Set.of("api", "protos", "rig")),
          Map.entry("fuzz", Set.of("env", "api", "protos", "raft", "bolt", "wal", "state")));

  /// The further modules that a module's tests may use. They compare our encodings with the generated classes, and
  /// run the client and its tools against a server in their process. `server` also has `env-linux` at run time, but
  /// its code must not name it.
  private static final Map<String, Set<String>> EDGES_OF_TESTS =
      Map.ofEntries(
          Map.entry("api", Set.of("protos")),
          Map.entry("bolt", Set.of("env-linux", "sim-disk")),
          Map.entry("wal", Set.of("protos", "env-linux", "sim-disk")),
          Map.entry("state", Set.of("env-linux", "sim-disk")),
          Map.entry("member", Set.of("env-linux")),
          Map.entry("healing", Set.of("env-linux")),
          Map.entry("node", Set.of("env-linux")),
          Map.entry("server", Set.of("env-linux", "sim-disk", "console")),
          Map.entry("client-tests", Set.of("client", "recipes", "embed", "protos")),
          Map.entry("grpc-resolver", Set.of("junit")),
          Map.entry("spring-boot-starter", Set.of("embed")),
          Map.entry("spring-cloud-discovery", Set.of("junit")),
          Map.entry("interop", Set.of("recipes", "recipe-faults", "grpc-resolver", "rig")),
          Map.entry("jar-tests", Set.of("junit", "grpc-resolver", "spring-cloud-discovery")),
          Map.entry("ctl", Set.of("embed")),
          Map.entry("proxy", Set.of("embed")),
          Map.entry("fuzz", Set.of("member", "node", "server", "ctl")));

  private static final List<String> WITHOUT_CYCLES =
      List.of(
          "env", "api", "cli", "raft", "bolt", "wal", "state", "member", "config", "node", "server", "proxy", "daemon",
          "env-linux", "client", "embed", "junit", "ctl", "utl", "healing", "backup", "inspect");

  /// The compiler keeps the remaining modules to their edges: no other module is on their class paths.
  private static final List<String> IMPORTED =
      Stream.concat(
              WITHOUT_CYCLES.stream(),
              Stream.of(
                  "protos", "s3", "recipes", "grpc-resolver", "spring-boot-starter", "spring-cloud-discovery",
                  "sim-disk", "sim", "recipe-faults"))
          .toList();

  /// Modules that reach the operating system through `env` alone.
  private static final List<String> PURE =
      List.of("raft", "bolt", "wal", "state", "member", "healing", "backup", "inspect");

  private static CompiledModules compiled;

  @BeforeAll
  static void importClasses() throws IOException {
    compiled = new CompiledModules(IMPORTED);
  }

  /// `member`, the modules below it, and `others`.
  private static Set<String> coreAnd(String... others) {
    Set<String> modules = new TreeSet<>(List.of("env", "api", "protos", "raft", "bolt", "wal", "state", "member"));
    modules.addAll(List.of(others));
    return modules;
  }

  @Test
  void pomsDeclareNoOtherEdges() throws IOException {
    Pattern dependency =
        Pattern.compile("<groupId>dev\\.kvorum</groupId>\\s*<artifactId>([\\w-]+)</artifactId>(?!\\s*<version>)");
    for (Map.Entry<String, Set<String>> module : EDGES.entrySet()) {
      String pom = Files.readString(Repository.module(module.getKey()).resolve("pom.xml"));
      Set<String> declared = new TreeSet<>();
      Matcher matcher = dependency.matcher(pom.replaceAll("(?s)<exclusions>.*?</exclusions>", ""));
      while (matcher.find()) {
        declared.add(matcher.group(1));
      }
      Set<String> allowed = new TreeSet<>(module.getValue());
      allowed.add("testing");
      allowed.addAll(EDGES_OF_TESTS.getOrDefault(module.getKey(), Set.of()));
      assertThat(allowed).as(module.getKey() + "/pom.xml").containsAll(declared);
    }
  }

  @ParameterizedTest
  @FieldSource("IMPORTED")
  void modulesUseOnlyWhatTheyMay(String module) {
    List<String> others = new ArrayList<>(IMPORTED);
    others.remove(module);
    others.removeAll(EDGES.getOrDefault(module, Set.of()));
    noClasses().should().dependOnClassesThat(compiled.areIn(others))
        .allowEmptyShould(module.equals("protos"))
        .check(compiled.of(List.of(module)));
  }

  @ParameterizedTest
  @FieldSource("WITHOUT_CYCLES")
  void thePackagesOfAShippedModuleHaveNoCycle(String module) {
    slices().matching("dev.kvorum.(**)").should().beFreeOfCycles().check(compiled.of(List.of(module)));
  }

  /// They use `MemberView` and `MemberActions` instead.
  @Test
  void extensionsUseNoLoopOfTheMember() {
    noClasses().should().dependOnClassesThat(nameMatching(".*\\.((Raft|Log|Apply|Backend)Loop|Proposals)(\\$.*)?"))
        .check(compiled.of(List.of("healing", "backup", "inspect")));
  }

  @Test
  void onlyHealingActsOnTheCluster() {
    noClasses().should().dependOnClassesThat().haveSimpleName("MemberActions")
        .check(compiled.of(List.of("backup", "inspect")));
  }

  @Test
  void nodeAndConfigUseNoSocketsNetworkLibrariesOrLogBackend() {
    noClasses().should()
        .dependOnClassesThat(
            resideInAnyPackage("io.netty..", "io.grpc..", "ch.qos..", "java.net.http..", "javax.net..", "com.sun.net..")
                .or(nameMatching("java\\.(net|nio\\.channels)\\.\\w*(Socket(Channel)?|DatagramChannel)"))
                .or(nameMatching("dev\\.kvorum\\.api\\.\\w+pb\\.\\w+Grpc\\b.*")))
        .check(compiled.of(List.of("node", "config")));
  }

  /// Several nodes share a JVM, and a node is discarded after use.
  @Test
  void nodeHasNoStaticVariables() {
    fields().that().areStatic().should().beFinal().check(compiled.of(List.of("node")));
  }

  @Test
  void theCoreModulesUseNoFilesSocketsThreadsOrLocks() {
    DescribedPredicate<JavaClass> banned =
        resideInAnyPackage(
                "javax.net..", "java.nio.channels..", "io.netty..", "io.grpc..", "java.util.logging..", "ch.qos..",
                "java.util.concurrent.locks..")
            .or(nameMatching("java\\.net\\.(?!URI).*"))
            .or(nameMatching("java\\.io\\.(File(?!NotFound)|RandomAccess).*"))
            .or(nameMatching("java\\.nio\\.file\\.(?!Path$|\\w+Exception$).*"))
            .or(nameMatching("java\\.util\\.(Timer|concurrent\\.(ForkJoin|Scheduled|Thread|Executor[sS])).*"));
    JavaClasses core = compiled.of(PURE);
    noClasses().that().doNotHaveSimpleName("BoltTool").should().dependOnClassesThat(banned).check(core);
    // its main method opens the standard output
    noClasses().that().haveSimpleName("BoltTool").should()
        .dependOnClassesThat(banned.and(not(nameMatching("java\\.io\\.File(OutputStream|Descriptor)"))))
        .check(core);
  }

  /// The order of `Set.of` and `Map.of` differs between JVMs, so it is a source of randomness too.
  @Test
  void theCoreModulesReadNoClockSettingOrRandomNumberAndStartNoThread() {
    Pattern banned =
        Pattern.compile(
            "java\\.lang\\.(System\\.(nanoTime|currentTimeMillis|getProperty|getenv)|Math\\.random"
                + "|Thread\\.(<init>|start\\w*|ofVirtual|ofPlatform|sleep))"
                + "|java\\.time\\.\\w+\\.now"
                + "|java\\.(util\\.|security\\.Secure)Random\\.<init>"
                + "|java\\.util\\.(Set|Map)\\.of");
    noClasses().should()
        .accessTargetWhere(
            describe(
                "the target matches " + banned,
                (JavaAccess<?> call) ->
                    banned.matcher(call.getTargetOwner().getName() + "." + call.getName()).matches()))
        .check(compiled.of(PURE));
  }

  /// Tests set a failpoint by its name. One that no code reaches would look like a defect that does no harm.
  @Test
  void eachFailpointIsReachedSomewhere() {
    JavaClass failpoint = compiled.of(List.of("env")).get("dev.kvorum.env.Failpoint");
    assertThat(failpoint.getFields())
        .filteredOn(field -> field.getModifiers().contains(JavaModifier.ENUM))
        .isNotEmpty()
        .allMatch(field -> field.getAccessesToSelf().stream().anyMatch(use -> !use.getOriginOwner().equals(failpoint)));
  }
}

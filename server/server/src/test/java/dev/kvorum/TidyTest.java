package dev.kvorum;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Failpoint;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// The repository checked by itself: module edges, the world rule, links between documents, names.
class TidyTest {
  private static final Path ROOT = Repository.root();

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

  /// What tests may use beside: our own bytes are held against the generated classes, and the client and its
  /// tools against a server in their process. `server` has `env-linux` at run time, too, but must not name it.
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

  /// Modules that reach the world through `env` alone.
  private static final List<String> PURE =
      List.of("raft", "bolt", "wal", "state", "member", "healing", "backup", "inspect");

  private static final List<Pattern> WORLD =
      Stream.of(
              "^import (static )?(javax?\\.net\\.(?!URI)|java\\.nio\\.channels|io\\.(netty|grpc))\\b",
              "^import (static )?java\\.(io\\.(File(?!Not)|RandomAccess)|nio\\.file\\.(?!Path;|\\w+Exception;))",
              "^import (static )?(java\\.util\\.logging|ch\\.qos)\\b",
              "^import (static )?java\\.util\\.(Timer|concurrent\\.(locks|ForkJoin|Scheduled|Thread|Execut(ors|orS)))",
              "System\\.(nanoTime|currentTimeMillis|getProperty|getenv)",
              "Instant\\.now",
              "ThreadLocalRandom",
              "new (Secure)?Random\\(",
              "Math\\.random",
              "new Thread\\(",
              "Thread\\.(start|ofVirtual|sleep)",
              "Executors\\.",
              "ForkJoinPool",
              "new Timer\\(",
              "FileChannel\\.open",
              "RandomAccessFile",
              "Files\\.(?!lines)",
              "new Socket|ServerSocket|SocketChannel",
              "\\bSet\\.of\\(",
              "\\bMap\\.of\\(",
              "\\bsynchronized\\b",
              "ReentrantLock|ReadWriteLock")
          .map(Pattern::compile)
          .toList();

  /// `member`, the modules below it, and `others`.
  private static Set<String> coreAnd(String... others) {
    Set<String> modules = new TreeSet<>(List.of("env", "api", "protos", "raft", "bolt", "wal", "state", "member"));
    modules.addAll(List.of(others));
    return modules;
  }

  @Test
  void modulesUseOnlyWhatTheyMay() throws IOException {
    Pattern use =
        Pattern.compile("dev\\.kvorum\\.(" + String.join("|", EDGES.keySet()) + ")(?![\\w-])(\\.\\w+pb\\b)?");
    List<String> crossings = new ArrayList<>();
    for (Map.Entry<String, Set<String>> module : EDGES.entrySet()) {
      for (Path file : sources(module.getKey(), "main")) {
        for (String line : Files.readAllLines(file)) {
          // the package of the module `config` has the name under which it was released
          String named = line.replace("dev.kvorum.server.config", "dev.kvorum.config");
          // env looks for the optional env-linux and s3 at run time
          named = named.replace("Class.forName(\"dev.kvorum.env.linux.NativeLinux\")", "");
          named = named.replace("\"dev.kvorum.s3.S3Store\"", "");
          Matcher matcher = use.matcher(named.replace(".env.linux", ".env-linux").replace(".simdisk", ".sim-disk"));
          while (matcher.find()) {
            String used = matcher.group(2) == null ? matcher.group(1) : "protos";
            if (!used.equals(module.getKey()) && !module.getValue().contains(used)) {
              crossings.add(ROOT.relativize(file) + ": " + line.strip());
            }
          }
        }
      }
    }
    assertThat(crossings).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "env", "api", "cli", "raft", "bolt", "wal", "state", "member", "config", "node", "server", "proxy", "daemon",
        "env-linux", "client", "embed", "junit", "ctl", "utl", "healing", "backup", "inspect"
      })
  void thePackagesOfAShippedModuleHaveNoCycle(String module) throws IOException {
    Pattern use = Pattern.compile("(dev\\.kvorum(?:\\.[a-z][a-z0-9]*)+)\\.[A-Z]");
    Map<String, Set<String>> uses = new TreeMap<>();
    for (Path file : sources(module, "main")) {
      Path top = Repository.module(module).resolve("src/main/java");
      String own = top.relativize(file.getParent()).toString().replace('/', '.');
      Set<String> used = uses.computeIfAbsent(own, none -> new TreeSet<>());
      use.matcher(Files.readString(file)).results().forEach(match -> used.add(match.group(1)));
      used.remove(own);
    }
    assertThat(uses).isNotEmpty();
    while (uses.values().removeIf(used -> used.stream().noneMatch(uses::containsKey))) {
      // a package that uses none of the remaining packages is on no cycle
    }
    assertThat(uses).isEmpty();
  }

  /// They use `MemberView` and `MemberActions` instead.
  @Test
  void extensionsNameNoLoopOfTheMember() throws IOException {
    assertThat(linesOf(List.of("healing", "backup", "inspect"), "\\b((Raft|Log|Apply|Backend)Loop|Proposals)\\b"))
        .isEmpty();
  }

  @Test
  void onlyHealingActsOnTheCluster() throws IOException {
    assertThat(linesOf(List.of("backup", "inspect"), "\\bMemberActions\\b")).isEmpty();
  }

  @Test
  void nodeAndConfigUseNoSocketsNetworkLibrariesOrLogBackend() throws IOException {
    assertThat(
            linesOf(
                List.of("node", "config"),
                "\\b(io\\.(netty|grpc)|ch\\.qos|java\\.net\\.http|javax\\.net|com\\.sun\\.net)\\."
                    + "|\\bjava\\.(net|nio\\.channels)\\.(Server|Datagram|Multicast|Asynchronous\\w*)?"
                    + "(Socket(Channel)?|DatagramChannel)\\b"
                    + "|\\bdev\\.kvorum\\.api\\.\\w+pb\\.\\w+Grpc\\b"))
        .isEmpty();
  }

  /// Several nodes share a JVM, and a node is discarded after use.
  @Test
  void nodeHasNoStaticVariables() throws IOException {
    assertThat(linesOf(List.of("node"), "^\\s+(\\w+ )?static (?!final )[^(){]*[=;]")).isEmpty();
  }

  /// The lines of the modules' main code, without comments, in which `regex` is found.
  private static List<String> linesOf(List<String> modules, String regex) throws IOException {
    Pattern pattern = Pattern.compile(regex);
    List<String> found = new ArrayList<>();
    for (String module : modules) {
      for (Path file : sources(module, "main")) {
        for (String line : Files.readAllLines(file)) {
          if (pattern.matcher(line.replaceFirst("//.*", "")).find()) {
            found.add(ROOT.relativize(file) + ": " + line.strip());
          }
        }
      }
    }
    return found;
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

  @Test
  void nothingBelowServerReachesTheWorldExceptThroughEnv() throws IOException {
    List<String> breaches = new ArrayList<>();
    for (String module : PURE) {
      for (Path file : sources(module, "main")) {
        int number = 0;
        for (String line : Files.readAllLines(file)) {
          number++;
          if (reachesTheWorld(line)) {
            breaches.add(ROOT.relativize(file) + ":" + number + ": " + line.strip());
          }
        }
      }
    }
    assertThat(breaches).isEmpty();
  }

  @Test
  void importsOfTheWorldAreFound() {
    assertThat(
            List.of(
                "import java.io.File;",
                "import java.io.FileInputStream;",
                "import java.net.Socket;",
                "import static java.nio.file.Files.newInputStream;",
                "import java.nio.channels.FileChannel;",
                "import java.util.concurrent.locks.Lock;",
                "import java.util.concurrent.ScheduledExecutorService;",
                "import java.util.logging.Logger;",
                "import io.netty.channel.Channel;"))
        .allMatch(TidyTest::reachesTheWorld);
    assertThat(
            List.of(
                "import java.io.FileNotFoundException;",
                "import java.net.URI;",
                "import java.nio.file.NoSuchFileException;",
                "import java.nio.file.Path;",
                "import java.util.concurrent.CompletableFuture;"))
        .noneMatch(TidyTest::reachesTheWorld);
  }

  private static boolean reachesTheWorld(String line) {
    String code = line.replaceFirst("//.*", "");
    return WORLD.stream().anyMatch(forbidden -> forbidden.matcher(code).find());
  }

  /// Harnesses plant by name: a name that no code comes to would look like a defect that does no harm.
  @Test
  void eachFailpointIsReachedSomewhere() throws IOException {
    StringBuilder code = new StringBuilder();
    for (String module : EDGES.keySet()) {
      for (Path file : sources(module, "main")) {
        code.append(Files.readString(file));
      }
    }
    assertThat(Failpoint.values()).allSatisfy(failpoint -> assertThat(code).contains("Failpoint." + failpoint.name()));
  }

  @Test
  void testsNeitherSleepNorHide() throws IOException {
    Pattern forbidden = Pattern.compile("Thread\\." + "sleep|TimeUnit\\.\\w+\\.sleep|@" + "Disabled");
    List<String> found = new ArrayList<>();
    for (String module : EDGES.keySet()) {
      for (Path file : sources(module, "test")) {
        if (forbidden.matcher(Files.readString(file)).find()) {
          found.add(ROOT.relativize(file).toString());
        }
      }
    }
    // the first gives the extension a disabled test as its input, and the others poll other processes
    String junit = "libraries/junit/src/test/java/dev/kvorum/junit/";
    String interop = "interop/src/test/java/dev/kvorum/interop/";
    assertThat(found)
        .isSubsetOf(junit + "LifecycleTest.java", interop + "recipes/Polling.java");
  }

  @Test
  void eachPageOfTheManualBeginsWithItsTitle() throws IOException {
    try (Stream<Path> walk = Files.walk(ROOT.resolve("docs"))) {
      for (Path page : walk.filter(TidyTest::isOurDocument).toList()) {
        assertThat(Files.readAllLines(page).getFirst()).as(page.toString()).startsWith("# ");
      }
    }
  }

  @Test
  void linksBetweenDocumentsLeadSomewhere() throws IOException {
    Pattern link = Pattern.compile("\\]\\((?!https?:|#|mailto:)([^)#\\s]+)(#[^)]*)?\\)");
    List<String> dead = new ArrayList<>();
    try (Stream<Path> walk = Files.walk(ROOT)) {
      for (Path document : (Iterable<Path>) walk.filter(TidyTest::isOurDocument)::iterator) {
        Matcher matcher = link.matcher(Files.readString(document));
        while (matcher.find()) {
          if (!Files.exists(document.resolveSibling(matcher.group(1)))) {
            dead.add(ROOT.relativize(document) + " -> " + matcher.group(1));
          }
        }
      }
    }
    assertThat(dead).isEmpty();
  }

  @Test
  void namesSayWhatThingsAre() throws IOException {
    Pattern weak = Pattern.compile(".*(Impl|Manager|Helpers?|Utils?|Base)\\.java");
    List<String> found = new ArrayList<>();
    for (String module : EDGES.keySet()) {
      for (Path file : sources(module, "main")) {
        if (weak.matcher(file.getFileName().toString()).matches()) {
          found.add(ROOT.relativize(file).toString());
        }
      }
    }
    assertThat(found).isEmpty();
  }

  @Test
  void everyPackageHasAPage() throws IOException {
    Set<Path> without = new TreeSet<>();
    for (String module : EDGES.keySet()) {
      for (Path file : sources(module, "main")) {
        if (!Files.exists(file.resolveSibling("package-info.java"))) {
          without.add(ROOT.relativize(file.getParent()));
        }
      }
    }
    assertThat(without).isEmpty();
  }

  private static boolean isOurDocument(Path path) {
    String relative = ROOT.relativize(path).toString();
    boolean isGenerated = relative.contains("target") || relative.startsWith("build/");
    return relative.endsWith(".md") && !isGenerated && !relative.startsWith(".git");
  }

  private static List<Path> sources(String module, String kind) throws IOException {
    Path root = Repository.module(module).resolve("src").resolve(kind).resolve("java");
    if (!Files.isDirectory(root)) {
      return List.of();
    }
    try (Stream<Path> walk = Files.walk(root)) {
      return walk.filter(path -> path.toString().endsWith(".java")).sorted().toList();
    }
  }
}

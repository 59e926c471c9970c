package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.rig.Commands;
import dev.kvorum.testing.CiTier;
import dev.kvorum.testing.Repository;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The archive and the image have no authority, setting, path or name of the machine that has built them.
class BuildMachineTest {
  private static final Path ROOT = Repository.root();
  private static final Path ROOTS = ROOT.resolve("dist/target/roots/cacert.pem");
  private static final Path JDK = Path.of(System.getProperty("java.home"));

  @TempDir static Path home;
  @TempDir static Path scratch;

  @BeforeAll
  static void unpack() throws IOException {
    RealPrograms.unpackArchive(home);
  }

  @Test
  void theRuntimeTrustsExactlyThePinnedRoots() throws IOException, GeneralSecurityException {
    Path security = home.resolve("runtime/lib/security");
    KeyStore store = KeyStore.getInstance(security.resolve("cacerts").toFile(), "changeit".toCharArray());
    List<Certificate> trusted = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      trusted.add(store.getCertificate(alias));
    }

    try (InputStream pem = Files.newInputStream(ROOTS)) {
      assertThat(trusted)
          .containsExactlyInAnyOrderElementsOf(CertificateFactory.getInstance("X.509").generateCertificates(pem));
    }
    assertThat(trusted)
        .extracting(root -> ((X509Certificate) root).getSubjectX500Principal().getName().replaceFirst(",.*", ""))
        .contains("CN=Amazon Root CA 1", "CN=ISRG Root X1", "CN=GTS Root R1");
    assertThat(filesIn(security))
        .containsExactlyInAnyOrder("blocked.certs", "cacerts", "public_suffix_list.dat", "roots.pem");
    assertThat(security.resolve("roots.pem")).hasSameBinaryContentAs(ROOTS);
    assertThat(home.resolve("share/licenses/root-certificates.txt")).content().contains("roots.pem", "MPL/2.0");
  }

  @Test
  void otherRootsThanThePinnedStopTheBuild(@TempDir Path directory) throws IOException {
    Path changed = Files.writeString(directory.resolve("changed.pem"), Files.readString(ROOTS) + "\n");
    Files.createDirectories(directory.resolve("runtime/lib/security"));

    assertThatThrownBy(() -> layOut("add_roots", directory, changed)).hasMessageContaining("has the SHA-256");
  }

  @Test
  void aCopiedJdkLeavesTheSettingsOfItsMachineBehind(@TempDir Path directory) throws IOException {
    Path jdk = directory.resolve("jdk");
    Path setting = Files.writeString(directory.resolve("in-etc"), "private");
    List<String> needed =
        List.of(
            "bin/java", "legal/LICENSE", "lib/modules", "release", "lib/security/blocked.certs",
            "lib/security/public_suffix_list.dat", "conf/security/java.security", "conf/security/policy/README.txt");
    for (String file : needed) {
      Files.createDirectories(jdk.resolve(file).getParent());
      Files.writeString(jdk.resolve(file), "public");
    }
    for (String file :
        List.of(
            "lib/security/cacerts", "lib/security/jssecacerts", "conf/net.properties", "conf/logging.properties",
            "conf/management/management.properties", "conf/management/jmxremote.password", "conf/security/krb5.conf")) {
      Files.createDirectories(jdk.resolve(file).getParent());
      Files.createSymbolicLink(jdk.resolve(file), setting);
    }

    layOut("copy_runtime", directory, jdk);

    assertThat(filesIn(directory.resolve("runtime"))).containsAll(needed);
    assertThat(mentions(jdk, List.of("absent", "private"))).hasSize(7);
    assertThat(mentions(directory.resolve("runtime"), List.of("private"))).isEmpty();
  }

  @Test
  void noFileNamesAPathOrTheEnvironmentOfTheBuild() throws IOException {
    List<String> traces = new ArrayList<>();
    // Maven gives dist/pack these variables.
    traces.addAll(List.of("MAVEN_JAVA_HOME", ".m2/repository/org/conscrypt"));
    traces.addAll(List.of(ROOT + "/build/", ROOT + "/dist/", ROOT + "/core/", ROOT + "/server/", JDK + "/bin"));
    // A short or common name would also match other text.
    String host = Commands.run("uname", "-n").strip();
    if (host.matches("(?=.*\\d)(?=.*[a-z]).{10,}")) {
      traces.add(host);
    }

    assertThat(mentions(home, traces)).isEmpty();
  }

  @Test
  void noLinkLeavesTheArchive() throws IOException {
    for (String file : filesIn(home)) {
      assertThat(home.resolve(file).toRealPath()).as(file).startsWith(home.toRealPath());
    }
  }

  @Test
  void theArchiveNamesNoOwner() throws IOException {
    assertNoOwner(RealPrograms.tar());
  }

  @Test
  @CiTier
  void theImageAddsOnlyProgramsAndThePinnedRoots(@TempDir Path directory) throws IOException {
    Path image = directory.resolve("image.tar");
    Path files = Files.createDirectory(directory.resolve("files"));
    // The default level of compression takes most of the time, and changes no file.
    Commands.run("env", "GZIP=-1", ROOT + "/dist/image", RealPrograms.archive().toString(), image.toString());
    Commands.run("tar", "-xf", image.toString(), "-C", directory.toString());
    assertNoOwner(image);
    Path blobs = directory.resolve("blobs/sha256");
    for (String blob : filesIn(blobs)) {
      if (Files.size(blobs.resolve(blob)) > 100_000) { // a layer
        Path layer = RealPrograms.gunzip(blobs.resolve(blob), directory.resolve("layer.tar"));
        assertNoOwner(layer);
        Commands.run("tar", "-xf", layer.toString(), "--exclude=opt", "-C", files.toString());
      }
    }

    String allowed =
        "(usr/local/)?bin/\\w+|(usr/)?lib(64)?/.*\\.so[.\\d]*|usr/lib/locale/C\\.[^/]+/LC_.*"
            + "|usr/share/(common-licenses/[^/]+|doc/[^/]+/copyright)";
    assertThat(filesIn(files))
        .filteredOn(file -> !file.matches(allowed))
        .containsExactlyInAnyOrder("etc/group", "etc/nsswitch.conf", "etc/passwd", "etc/ssl/certs/ca-certificates.crt");
    assertThat(files.resolve("etc/ssl/certs/ca-certificates.crt")).hasSameBinaryContentAs(ROOTS);
    assertThat(Files.readAllLines(files.resolve("etc/passwd"))).allMatch(line -> line.matches("(root|nobody):.*"));
  }

  private static void assertNoOwner(Path tar) {
    // as GNU tar and bsdtar list an entry
    assertThat(Commands.run("tar", "-tvf", tar.toString()).lines())
        .isNotEmpty()
        .allMatch(entry -> entry.matches("\\S+ +(0/0|\\d+ 0 +0) .*"));
  }

  /// Calls a function of `dist/layout.sh`.
  private static void layOut(String function, Path top, Path source) {
    Commands.run(
        "sh", "-euc", "root=$1 jdk=$2; shift 2; . \"$root/dist/layout.sh\"; \"$@\"", "sh", ROOT.toString(),
        JDK.toString(), function, top.toString(), source.toString());
  }

  /// The relative names of all files and links.
  private static List<String> filesIn(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      return files
          .filter(file -> !Files.isDirectory(file, LinkOption.NOFOLLOW_LINKS))
          .map(file -> directory.relativize(file).toString())
          .toList();
    }
  }

  /// Says which files contain which of the texts. It also looks into jars.
  private static List<String> mentions(Path directory, List<String> texts) throws IOException {
    Path inflated = Files.createTempDirectory(scratch, "jars");
    for (String jar : filesIn(directory).stream().filter(file -> file.endsWith(".jar")).toList()) {
      try (var in = new ZipInputStream(new BufferedInputStream(Files.newInputStream(directory.resolve(jar))));
          OutputStream out = Files.newOutputStream(inflated.resolve(jar.replace('/', '-')))) {
        while (in.getNextEntry() != null) {
          in.transferTo(out);
        }
      }
    }
    String grep = "LC_ALL=C grep -RaoF -e \"$@\" || [ $? = 1 ]";
    return Commands.run("sh", "-c", grep, "sh", String.join("\n", texts), directory.toString(), inflated.toString())
        .lines()
        .toList();
  }
}

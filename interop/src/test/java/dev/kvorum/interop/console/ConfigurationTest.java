package dev.kvorum.interop.console;

import static dev.kvorum.interop.console.Browser.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Permission;
import dev.kvorum.client.Put;
import dev.kvorum.client.Settings;
import dev.kvorum.rig.Commands;
import dev.kvorum.testing.Await;
import dev.kvorum.testing.CiTier;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.openqa.selenium.Keys;

/// The console for developers: the history of a prefix, the editor, the list of keys, services, and Chinese. The tests
/// share one member and one tab, and each changes only keys of its own.
@CiTier
class ConfigurationTest {
  private static final String MARKUP = "<img src=x onerror=alert(1)>";

  @TempDir static Path directory;
  @AutoClose private static ConsoleServer server;
  private static Browser browser;
  private static Etcd etcd;

  /// Chromium logs each refused request as an error.
  private boolean provokesRefusals;

  @BeforeAll
  static void start() throws IOException {
    String backup = "--backup-url=file://" + Files.createDirectory(directory.resolve("backup"));
    server = new ConsoleServer(directory, "--unsafe-no-fsync", backup);
    browser = server.browser;
    etcd = server.etcd;
  }

  @AfterEach
  void theBrowserLoggedNoOtherError() {
    assertThat(browser.takeErrors()).allMatch(error -> provokesRefusals && error.contains("Failed to load resource"));
  }

  // ---- The history of a prefix ----

  @Test
  void aDeletionIsFoundAndUndoneWithTheKeyboardAlone() throws IOException {
    etcd.keys().put("/undo/" + MARKUP, "kept");
    etcd.keys().put("/undo/orders.yaml", "pool: 10\n");
    etcd.keys().delete("/undo/orders.yaml");
    server.open("keys?q=/undo/orders");
    browser.awaitTextIn(".results", "Deleted /undo/orders.yaml");
    server.open("keys?prefix=/undo/");
    browser.tabTo("link", "History");
    browser.press(Keys.ENTER);
    browser.awaitTextIn(".revision", "Deleted /undo/orders.yaml − pool: 10", MARKUP);
    assertThat(browser.text(".revision h3")).containsPattern("\\d{4}-\\d\\d-\\d\\d \\d\\d:\\d\\d:\\d\\d");
    browser.awaitCount("main img", 0);
    browser.audit("prefix-history");
    browser.tabTo("button", "Undo");
    browser.press(Keys.ENTER);
    browser.awaitTextIn("dialog", "Create 1, overwrite 0, delete 0, skip 0.", "+ pool: 10");
    browser.audit("undo");
    browser.tabTo("button", "Revert 1 key");
    browser.press(Keys.ENTER);
    server.awaitContents("/undo/", MARKUP + "=kept", "orders.yaml=pool: 10\n");
  }

  @Test
  void theListDoesNotMoveByItselfAndAKeyThatChangesAfterThePlanIsSkipped() {
    etcd.keys().put("/race/a", "1");
    etcd.keys().put("/race/a", "2");
    server.open("keys?prefix=/race/&tab=history");
    browser.awaitCount(".revision", 2);
    etcd.keys().put("/race/b", "1");
    browser.awaitText("Show newer changes");
    browser.awaitCount(".revision", 2);
    browser.click("Undo all from here");
    browser.awaitTextIn("dialog", "Create 0, overwrite 1, delete 1, skip 0.");
    etcd.keys().put("/race/a", "3");
    browser.click("Revert 2 keys");
    browser.awaitTextIn("dialog", "Changed 1 key", "/race/a It has changed after the plan.");
    browser.click("Close");
    server.awaitContents("/race/", "a=3");
  }

  @Test
  void aPrefixGoesBackToAMoment() {
    server.open("");
    long millis = awaitFinalTime(etcd.keys().put("/moment/a", "good").revision());
    etcd.keys().put("/moment/a", "bad");
    etcd.keys().put("/moment/b", "new");
    server.open("keys?prefix=/moment/&tab=history&at=" + millis);
    browser.awaitCount(".revision", 1);
    browser.click("Go back to this moment");
    browser.click("Revert 2 keys");
    server.awaitContents("/moment/", "a=good");
  }

  /// Changes within one second share their time. So this writes until a later change has another one.
  private static long awaitFinalTime(long revision) {
    String script =
        "return import('./client/gateway.js').then(({ call }) => call('inspect/times', { revisions: arguments[0] }))"
            + ".then(({ times }) => times.length === 2 ? times[0].latest_millis : null)";
    Object millis =
        Await.value(
            "a later time", () -> browser.run(script, List.of(revision, etcd.keys().put("/later", "").revision())));
    return Long.parseLong(millis.toString());
  }

  @Test
  void beforeACompactionTheConsoleGivesTheCommandThatReadsTheBackup() throws IOException {
    provokesRefusals = true;
    etcd.keys().put("/it's old/a", "1");
    long revision = etcd.keys().put("/it's old/a", "2").revision();
    etcd.keys().compact(revision, false);
    server.open("keys?prefix=/it's old/&tab=history");
    browser.awaitText("etcdctl history --prefix --to " + revision + " --backup-url file://");
    browser.audit("compacted");
    browser.click("Undo");
    browser.awaitTextIn("dialog .command", "etcdctl revert");
    String flags = String.join(" ", server.etcdctl("revert", "--yes"));
    String command = browser.text("dialog .command").replace("etcdctl revert", flags);
    browser.click("Cancel");
    eventually(() -> assertThat(Commands.run("bash", "-c", command + " || true")).contains("Reverted 1 key"));
    server.awaitContents("/it's old/", "a=1");
  }

  @Test
  void aRestrictedUserSeesNothingOfOtherKeys() {
    provokesRefusals = true;
    etcd.keys().put("/teams/red/colour", "crimson");
    etcd.keys().put("/teams/hidden/api/1", "{\"Addr\":\"hidden:1\"}");
    etcd.keys().delete(KeyRange.prefix("/teams/"));
    etcd.users().add("root", "pw");
    etcd.users().grantRole("root", "root");
    etcd.users().addRole("red");
    etcd.users().grant("red", new Permission(Permission.Access.READ_AND_WRITE, KeyRange.prefix("/teams/red/")));
    etcd.users().add("ada", "pw");
    etcd.users().grantRole("ada", "red");
    browser.open("about:blank");
    etcd.users().enableAuth();
    try (Etcd root = Etcd.connect(Settings.of(server.url()).timeout(Chromium.TIMEOUT).user("root", "pw"))) {
      try {
        server.open("services");
        browser.type("User", "ada");
        browser.type("Password", "pw" + Keys.ENTER);
        browser.awaitText("No services");
        server.open("keys?prefix=/teams/&tab=history");
        browser.awaitCount(".revision", 2);
        browser.click("Undo");
        browser.awaitTextIn("dialog", "Create 1, overwrite 0, delete 0, skip 0.");
        assertThat(browser.text("body")).contains("crimson").doesNotContain("hidden", "2 keys");
        browser.click("Revert 1 key");
        browser.awaitCount("dialog", 0);
        browser.click("Sign out");
      } finally {
        browser.open("about:blank");
        root.users().disableAuth();
      }
    }
    server.awaitContents("/teams/", "red/colour=crimson");
  }

  // ---- The editor ----

  private static void edit(String key) {
    server.open("keys?key=" + key);
    browser.click("Edit");
    browser.awaitEditor();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          app.yaml       | a: !secret "1" | "         | YAML
          without-ending | a: 1           | : 2       | YAML
          app.json       | {"a": 1}       | ,         | JSON
          app.toml       | a = "1"        | "         | TOML
          app.properties | dir=C:         | \\users   | properties
          """)
  void savingAsksIfValidTextIsNoLongerValid(String name, String valid, String added, String format) {
    etcd.keys().put("/valid/" + name, valid);
    edit("/valid/" + name);
    String colours = "return document.querySelector('.code-editor').shadowRoot.querySelector('.cm-line span') !== null";
    eventually(() -> assertThat(browser.run(colours)).isEqualTo(true));
    browser.press(Keys.END, added);
    browser.awaitTextIn(".problem", "not valid " + format);
    browser.click("Save");
    browser.awaitTextIn("dialog", "Save in spite of this problem?", "not valid " + format, "+ " + valid + added);
    assertThat(server.stored("/valid/" + name).text()).isEqualTo(valid);
    browser.click("Save anyway");
    browser.awaitText("Version 2");
    assertThat(server.stored("/valid/" + name).text()).isEqualTo(valid + added);
  }

  @Test
  void aReloadKeepsTheDraftAndSavingShowsTheDifference() throws IOException {
    etcd.keys().put("/draft.yaml", "# The pool of the orders service\npool:\n  size: 10\n  name: \"main\"\n");
    edit("/draft.yaml");
    browser.press(Keys.DOWN, Keys.DOWN, Keys.END, "0");
    browser.audit("editor");
    browser.reload();
    browser.awaitEditor();
    assertThat(String.valueOf(browser.run("return Object.keys(sessionStorage)"))).doesNotContain("drafts");
    browser.click("Save");
    browser.awaitTextIn("dialog", "Save these changes?", "− size: 10", "+ size: 100");
    browser.audit("save");
    browser.click("Save");
    browser.awaitText("Version 2");
    browser.awaitCount("h2:focus", 1);
    assertThat(server.stored("/draft.yaml").text()).contains("size: 100\n");
  }

  @Test
  void encodingsAndMixedLineEndsStayAsTheyWere() {
    assertKeeps(Charset.forName("GBK"), "名称=订单服务\r\n", "，中");
    assertKeeps(ISO_8859_1, "name=Größe\n", " München");
    assertKeeps(UTF_16LE, "\ufeffname=é\r\n", "中");
    assertKeeps(UTF_8, "a=1\nb=2\r\nc=3\r", "0");
  }

  @Test
  void aByteOrderMarkStaysInFrontOfReplacedText() {
    etcd.keys().put(Bytes.of("/marked"), Bytes.of("\ufeffold".getBytes(UTF_16LE)));
    edit("/marked");
    browser.write("new");
    browser.save();
    browser.awaitText("Version 2");
    assertThat(server.stored("/marked").value().toByteArray()).isEqualTo("\ufeffnew".getBytes(UTF_16LE));
  }

  @Test
  void legalYamlThatLosesASettingIsReported() {
    String script =
        "return import('./editor/formats.js').then(({ findNewProblem }) => findNewProblem('yaml', ...arguments))"
            + ".then((problem) => problem?.message ?? '')";
    server.open("");
    for (String text : List.of("s:\n\u00a0\u00a0port: 1", "s:\n  port：1\n", "s:\n  port:1\n", "a=1\nb=2")) {
      assertThat(String.valueOf(browser.run(script, "s: 1", text))).as(text).contains("may be a mistake");
      assertThat(browser.run(script, text, text + " ")).isEqualTo("");
      assertThat(String.valueOf(browser.run(script, text, "a: \""))).contains("not valid");
    }
    assertThat(browser.run(script, "s: 1", "url:\n  http://a:1\nnote: |\n  a=1\nb: 名：x\n")).isEqualTo("");
  }

  private static void assertKeeps(Charset charset, String text, String addedToFirstLine) {
    String key = "/charsets/" + charset;
    etcd.keys().put(Bytes.of(key), Bytes.of(text.getBytes(charset)));
    edit(key);
    browser.press(Keys.END, addedToFirstLine);
    browser.save();
    browser.awaitText("Version 2");
    assertThat(server.stored(key).value().toByteArray())
        .isEqualTo(text.replaceFirst("\r?\n", addedToFirstLine + "$0").getBytes(charset));
  }

  @Test
  void aNewKeyCanHaveATtl() {
    server.open("keys");
    browser.click("New key");
    browser.type("Key", "/ttl");
    browser.type("TTL in seconds (optional)", "600" + Keys.ENTER);
    browser.awaitText("The key expires 10 min after it is saved.");
    browser.write("temporary");
    browser.save();
    browser.awaitText("Version 1");
    String lease = Long.toHexString(server.stored("/ttl").lease());
    assertThat(Commands.run(server.etcdctl("lease", "timetolive", lease))).contains("granted with TTL(600s)");
  }

  // ---- The list of keys ----

  @Test
  void chosenKeysAreCopiedMovedAndDeleted() throws IOException {
    List.of("a", "b", "c").forEach(name -> etcd.keys().put("/list/dev/" + name, name));
    etcd.keys().put("/list/prod/a", "old");
    server.open("keys?prefix=/list/dev/");
    browser.tick("Select /list/dev/a");
    browser.tick("Select /list/dev/b");
    browser.audit("key-list");
    browser.click("Copy to…");
    browser.awaitLoaded();
    browser.type("New prefix", "/list/prod/" + Keys.ENTER);
    browser.awaitTextIn("dialog", "exist, such as /list/prod/a, so nothing was done");
    browser.audit("copy");
    browser.tick("Overwrite 1 key");
    browser.click("Copy 2 keys");
    browser.awaitTextIn("h2", "/list/prod/");
    browser.click("Move to…");
    browser.type("New prefix", "/list/test/");
    browser.click("Move 2 keys");
    browser.awaitTextIn("h2", "/list/test/");
    browser.click("History");
    browser.click("Undo");
    browser.awaitTextIn("dialog", "also changed 2 keys outside the prefix");
    browser.click("Undo the whole revision");
    browser.awaitTextIn("dialog", "Create 2, overwrite 0, delete 2");
    etcd.keys().put("/list/test/gone", "");
    server.open("keys?prefix=/list/test/");
    browser.tick("Select /list/test/b");
    browser.tick("Select /list/test/gone");
    etcd.keys().delete("/list/test/gone");
    browser.click("Delete");
    browser.click("Delete 1 key");
    server.awaitContents("/list/", "dev/a=a", "dev/b=b", "dev/c=c", "test/a=a");
  }

  @Test
  void aMoveIsRefusedIfItDoesNotFitOneTransactionOrAKeyHasChanged() {
    provokesRefusals = true;
    IntStream.range(0, 100)
        .mapToObj(i -> etcd.keys().submit(Put.of("/many/" + i, "v")))
        .toList()
        .forEach(CompletableFuture::join);
    server.open("keys?prefix=/many/");
    browser.click("Move to…");
    browser.type("New prefix", "/moved/");
    browser.click("Move 100 keys");
    browser.awaitTextIn("dialog", "do not fit into one transaction, so nothing was done");
    server.open("keys?key=/many/1");
    browser.click("Move to…");
    browser.type("New key", "/moved/1");
    browser.awaitTextIn("dialog", "/many/1 → /moved/1");
    etcd.keys().put("/many/1", "changed");
    browser.click("Move 1 key");
    browser.awaitTextIn("dialog", "has just changed one of the keys");
    browser.click("Cancel");
    assertThat(server.contents("/moved/")).isEmpty();
    assertThat(server.contents("/many/")).hasSize(100);
  }

  @Test
  void anExportHasTheBytesOfEtcdctlsAndCanBeImported() throws IOException {
    etcd.keys().put("/files/app.yaml", "a: \"1\"\r\n\tb: \\ 中\u00a0\u202e\ufffd😀\udb40\udc01\n");
    etcd.keys().put("/files/empty", "");
    etcd.keys().put(Bytes.of("/files/\377".getBytes(ISO_8859_1)), Bytes.of((byte) 0, (byte) 0xfe));
    try (Lease lease = etcd.leases().keep(Duration.ofMinutes(10))) {
      etcd.keys().run(Put.of("/files/leased", "").lease(lease.id()));
      browser.downloadTo(directory);
      server.open("keys?prefix=/files/");
      browser.click("Export");
      browser.awaitTextIn("dialog", "Include 1 key with a lease");
      browser.click("Export 3 keys");
    }
    Path file = directory.resolve("files.json");
    String expected = Commands.run("sh", "-c", String.join(" ", server.etcdctl("export", "/files/")) + " 2>/dev/null");
    eventually(() -> assertThat(file).usingCharset(UTF_8).hasContent(expected));

    browser.click("Import");
    String twice = "{\"keys\": {\"a\": \"1\", \"a\": \"2\"}}";
    browser.upload(Files.writeString(directory.resolve("twice.json"), twice));
    browser.awaitTextIn("dialog", "The file has a twice.");
    String edited = "\ufeff" + expected.replace("\n  }", ",}");
    browser.upload(Files.writeString(directory.resolve("edited.json"), edited, UTF_16LE));
    browser.awaitTextIn("dialog", "Unchanged keys: 3");
    browser.type("Put this before each key (optional)", "/copy" + Keys.TAB);
    browser.awaitTextIn("dialog", "Create 3, overwrite 0");
    browser.audit("import");
    browser.click("Import 3 keys");
    eventually(() -> assertThat(server.contents("/copy/files/")).isEqualTo(server.contents("/files/")));
    assertThat(Commands.run(server.etcdctl("import", file.toString(), "--prefix=/copy"))).contains("3 unchanged");
  }

  // ---- Services and Chinese ----

  @Test
  void servicesAreShownWithTheirInstancesAndDepartures() throws IOException {
    etcd.keys().put("discovery/gone/1", "{\"Op\":0,\"Addr\":\"10.0.0.9:80\",\"Metadata\":null}");
    etcd.keys().delete("discovery/gone/1");
    etcd.keys().put("discovery/config/x", "{\"Addr\":\"not an instance\"}");
    etcd.keys().put("discovery/api/static", "{\"Op\":0,\"Addr\":\"10.0.0.1:80\",\"Metadata\":\"" + MARKUP + "\"}");
    try (Lease lease = etcd.leases().keep(Duration.ofMinutes(10))) {
      String record = "{\"Op\":0,\"Addr\":\"10.0.0.2:80\",\"Metadata\":{\"zone\":\"north\",\"weight\":3}}";
      etcd.keys().run(Put.of("discovery/api/leased", record).lease(lease.id()));
      server.open("services?prefix=discovery/");
      browser.awaitText("discovery/api 2 instances", "discovery/gone 0 instances", "zone=north weight=3 10 min");
      browser.awaitText(MARKUP + " No lease", "Arrived leased");
      assertThat(browser.text("main")).doesNotContain("discovery/config");
      browser.audit("services");
    }
    browser.awaitText("Left leased", "discovery/api 1 instance");
  }

  @Test
  void theConsoleFollowsTheBrowsersLanguageAndHasASwitch() throws IOException {
    etcd.keys().put("/中文/应用.yaml", "端口: 80\n");
    etcd.keys().put("/中文/应用.yaml", "端口: 8080\n");
    etcd.keys().put("中文/服务/1", "{\"Op\":0,\"Addr\":\"10.0.0.1:80\",\"Metadata\":{\"zone\":\"east\"}}");
    browser.preferLanguages("zh-CN,en");
    try {
      browser.open(server.url());
      browser.awaitTextIn("h1", "概览");
      for (String page : List.of("", "services?prefix=中文/", "space", "activity", "leases", "users", "backups")) {
        server.open(page);
        browser.audit("zh-" + (page.isEmpty() ? "overview" : page.replaceFirst("\\?.*", "")));
      }
      server.open("keys?prefix=/中文/");
      browser.audit("zh-key-list");
      browser.click("历史");
      browser.awaitText("已更新 /中文/应用.yaml");
      browser.audit("zh-prefix-history");
      browser.click("撤销");
      browser.awaitTextIn("dialog", "创建 0 个，覆盖 1 个");
      browser.audit("zh-undo");
      server.open("keys?key=/中文/应用.yaml");
      browser.click("编辑");
      browser.write("端口: \"");
      browser.awaitText("这不是有效的 YAML");
      browser.audit("zh-editor");
      browser.click("English");
      browser.awaitText("This is not valid YAML");
      browser.click("Cancel");
      browser.click("Discard");
      browser.reload();
      browser.awaitTextIn("h1", "Keys");
    } finally {
      browser.preferLanguages("en-US");
      browser.run("localStorage.clear()");
      browser.open("about:blank");
    }
  }
}

package dev.kvorum.interop.console;

import static dev.kvorum.interop.console.Browser.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Condition;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyRange;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Lease;
import dev.kvorum.client.Permission;
import dev.kvorum.client.Put;
import dev.kvorum.client.Settings;
import dev.kvorum.client.Txn;
import dev.kvorum.client.Watch;
import dev.kvorum.rig.Cluster;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.testing.CiTier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/// The tests share three members and one tab. Each test changes only keys of its own.
@CiTier
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ConsoleTest {
  private static final String MARKUP = "<img src=x onerror=alert(1)><script>alert(2)</script>";
  private static final String QUOTAS =
      "quotas: [{prefix: /app/jobs/, keys: 200, bytes: 1Mi, history: true}, {prefix: /secret/, keys: 1000}]";

  @TempDir static Path directory;
  @AutoClose private static OtherSite otherSite;
  @AutoClose private static Cluster cluster;
  @AutoClose private static Etcd etcd;
  @AutoClose private static Browser browser;
  private static String member;

  /// Chromium logs each refused request as an error. This pattern matches those that the test provokes.
  private String expectedErrors = "";

  @BeforeAll
  static void start() throws IOException {
    otherSite = new OtherSite();
    browser = new Browser();
    cluster =
        Cluster.start(
            directory, Collections.nCopies(3, Program.underTest()), "--enable-ui",
            "--bcrypt-cost=4", "--unsafe-no-fsync", "--election-timeout=3000", "--auto-compaction-retention=1h",
            "--backup-url=file://" + Files.createDirectory(directory.resolve("backup")),
            "--quota-file=" + Files.writeString(directory.resolve("quotas.yaml"), QUOTAS),
            "--cors=" + otherSite.origin("allowed.test"), "--host-whitelist=127.0.0.1," + Chromium.REMOTE_HOST);
    member = cluster.follower().clientUrl();
    etcd = Etcd.connect(Settings.of(member).timeout(Chromium.TIMEOUT));
    etcd.keys().put("/app/config", "{\"replicas\":3,\"region\":\"north\"}");
    etcd.keys().put("/secret/config", "north");
    putMany("/app/jobs/", 120);
    etcd.users().add("root", "pw");
    etcd.users().grantRole("root", "root");
    etcd.users().addRole("app-reader");
    etcd.users().grant("app-reader", new Permission(Permission.Access.READ, KeyRange.prefix("/app/")));
    etcd.users().add("ada", "pw");
    etcd.users().grantRole("ada", "app-reader");
  }

  @AfterEach
  void theBrowserLoggedNoOtherError() {
    assertThat(browser.takeErrors()).allMatch(error -> error.matches(expectedErrors));
  }

  @Test
  void theTreeIsPagedAndAKeyCanBeBookmarked() throws IOException {
    open("keys");
    browser.click("app/");
    browser.click("jobs/");
    browser.click("Next page");
    browser.awaitTextIn("[role=tree]", "job-119");
    assertThat(browser.text("[role=tree]")).doesNotContain("job-000");
    browser.click("config");
    browser.awaitText("\"replicas\": 3");
    browser.audit("keys");
    browser.click("Hex");
    browser.awaitText("7b 22 72 65");
    browser.reload();
    browser.awaitText("/app/config", "7b 22 72 65");
    browser.back();
    browser.awaitText("\"replicas\": 3");
  }

  @Test
  void spaceIsShownByPrefix() throws IOException {
    open("space?prefix=/app/");
    browser.awaitText("In 121 keys", "/app/jobs/", "of the 2.1 GB quota");
    browser.awaitText("Quotas", "60%", "120 of 200", "of 1.0 MB, with history");
    browser.awaitTextIn("[aria-label='Tree map']", "jobs/");
    browser.audit("space");
  }

  @Test
  void activityShowsPrefixesSlowRequestsAndWatchers() throws IOException {
    putMany("/busy/", 300);
    open("activity");
    browser.awaitText("/busy/", "127.0.0.1", "Put");
    browser.audit("activity");
    browser.click("Slowest requests");
    browser.awaitText("Replication", "Put");
    browser.audit("slowest");
    try (Watch _ = etcd.watch(KeyRange.prefix("/watched/"))) {
      browser.click("Watchers");
      browser.awaitText("/watched/");
      browser.audit("watchers");
    }
  }

  @Test
  @Order(Order.DEFAULT + 1) // late, because its transactions would fill the list of the slowest requests
  void activityShowsTheDelayedClients() throws IOException {
    // While there is a lease, at most 16 transactions that compare 32,768 keys are in the log.
    KeyRange flood = KeyRange.prefix("/flood/");
    putMany("/flood/", 300);
    Condition exist = new Condition(flood, Condition.Subject.VERSION, Condition.Relation.GREATER, 0L);
    Txn costly = new Txn(Collections.nCopies(120, exist), List.of(Put.of("/flood/last", "")), List.of());
    try (Lease _ = etcd.leases().keep(Duration.ofMinutes(10))) {
      IntStream.range(0, 128).mapToObj(i -> etcd.keys().submit(costly)).toList().forEach(CompletableFuture::join);
    }
    etcd.keys().delete(flood);
    open("activity");
    browser.awaitText("Delayed clients", "Mean delay", "127.0.0.1:");
    browser.audit("delays");
  }

  @Test
  void revokingTheLeaseOfAHolderPassesTheLockOn() throws Exception {
    Duration ttl = Duration.ofMinutes(10);
    try (Lease holder = etcd.leases().keep(ttl); Lease waiter = etcd.leases().keep(ttl)) {
      etcd.lock("/locks/deploy", holder);
      etcd.keys().run(Put.of("/locks/deploy/" + Long.toHexString(waiter.id()), "").lease(waiter.id()));
      open("leases");
      browser.awaitText("2 leases", "/locks/deploy/");
      browser.audit("leases");
      browser.click("Locks and elections");
      browser.awaitText("Holder " + id(holder), "Waiter 1 " + id(waiter));
      browser.audit("locks");
      browser.click(id(holder));
      browser.click("Revoke");
      browser.awaitTextIn("dialog", "delete 1 key");
      expectedErrors = refused("inspect/leases", 404); // the page may poll during the revocation
      browser.click("Revoke");
      browser.awaitText("1 lease");
      browser.click("Locks and elections");
      browser.awaitText("Holder " + id(waiter));
    }
  }

  @Test
  void usersAndRolesAreListedAndCreated() throws IOException {
    open("users");
    browser.awaitText("ada app-reader");
    browser.audit("users");
    browser.click("Roles");
    browser.click("New role");
    browser.type("Name", MARKUP + Keys.ENTER);
    browser.awaitTextIn("table", "app-reader Read /app/", MARKUP);
    assertThat(etcd.users().roles()).contains(MARKUP);
    browser.audit("roles");
  }

  @Test
  @Order(Order.DEFAULT + 1) // late, to save the wait for the first snapshot
  void backupsShowTheirSnapshots() throws IOException {
    open("backups");
    browser.awaitText("Restorable periods", "Snapshots", directory.resolve("backup").toString());
    browser.audit("backups");
  }

  @Test
  void aKeyIsFoundEditedAndDeletedWithTheKeyboardAlone() {
    etcd.keys().put("keyboard", "old");
    open("space");
    browser.tabTo("link", "Keys");
    browser.press(Keys.ENTER);
    browser.awaitTextIn("[role=tree]", "keyboard");
    browser.tabTo("tree", "Keys");
    browser.press(Keys.END, Keys.ENTER);
    browser.awaitTextIn("h2", "keyboard");
    browser.tabTo("button", "Edit");
    browser.press(Keys.ENTER);
    browser.awaitEditor();
    browser.press(Keys.END, "er");
    browser.tabTo("button", "Save");
    browser.press(Keys.ENTER);
    browser.awaitTextIn("dialog", "+ older");
    browser.press(Keys.ENTER);
    awaitValue("keyboard", "older");
    browser.tabTo("button", "Delete");
    browser.awaitText("Version 2");
    browser.press(Keys.ENTER);
    browser.tabTo("button", "Delete 1 key");
    browser.press(Keys.ENTER);
    browser.awaitText("This key does not exist");
    browser.awaitCount("h2:focus", 1);
  }

  @Test
  void anEditNeverOverwritesAChangeThatTheUserHasNotSeen() throws IOException {
    etcd.keys().put("/edit", "original");
    open("keys?key=/edit");
    browser.click("Edit");
    browser.awaitEditor();
    browser.write("mine");
    etcd.keys().put("/edit", "their first");
    browser.save();
    browser.awaitText("Not saved", "their first");
    awaitValue("/edit", "their first");
    browser.audit("conflict");
    etcd.keys().put("/edit", "their second");
    browser.click("Overwrite with my version");
    browser.confirmSave();
    browser.awaitText("Not saved", "their second");
    awaitValue("/edit", "their second");
    browser.click("Overwrite with my version");
    browser.confirmSave();
    awaitValue("/edit", "mine");
  }

  @Test
  void anEditKeepsLineEndsTheByteOrderMarkBinaryBytesAndTheLease() {
    try (Lease lease = etcd.leases().keep(Duration.ofMinutes(10))) {
      etcd.keys().run(Put.of("/bytes/crlf", "\ufeffa\r\né").lease(lease.id()));
      append("/bytes/crlf", "\nb");
      awaitValue("/bytes/crlf", "\ufeffa\r\né\r\nb");
      assertThat(etcd.keys().get("/bytes/crlf").map(KeyValue::lease)).contains(lease.id());
    }
    etcd.keys().put("/bytes/binary", "\0\r");
    append("/bytes/binary", " 01");
    awaitValue("/bytes/binary", "\0\r\1");
  }

  @Test
  void theHistoryShowsDifferencesAndRevertsAKey() throws IOException {
    long good = etcd.keys().put("/history", "mode=safe").revision();
    etcd.keys().put("/history", "mode=fast");
    open("keys?key=/history");
    browser.awaitText("mode=fast");
    browser.click("History");
    browser.awaitText("− mode=safe", "+ mode=fast");
    browser.audit("history");
    browser.click(Long.toString(good));
    browser.awaitText("Created at revision " + good);
    browser.click("Revert to this version");
    browser.awaitTextIn("dialog", "Revert 1 key to revision " + good);
    browser.click("Revert");
    browser.awaitCount("dialog", 0);
    awaitValue("/history", "mode=safe");
  }

  @Test
  void changesAppearWithoutAReload() {
    open("keys?prefix=/live/&tab=live");
    browser.awaitText("/live/", "Live changes Live");
    etcd.keys().put("/live/a", "before");
    browser.awaitText("Created /live/a");
    browser.click("/live/a");
    browser.awaitText("before");
    etcd.keys().put("/live/a", "afterwards");
    browser.awaitText("afterwards");
  }

  @Test
  void liveChangesCatchUpAfterAnInterruptionOrReportTheGap() {
    open("keys?prefix=/gap/&tab=live");
    browser.awaitText("/gap/", "Live changes Live");
    browser.click("Pause");
    browser.awaitText("Paused");
    etcd.keys().put("/gap/missed", "");
    browser.click("Resume");
    browser.awaitText("Created /gap/missed");
    assertThat(browser.text("main")).doesNotContain("may be missing");

    browser.click("Pause");
    browser.awaitText("Paused");
    etcd.keys().put("/gap/compacted", "");
    etcd.keys().compact(etcd.keys().put("/gap/compacted", "").revision(), false);
    browser.click("Resume");
    browser.awaitText("Live changes Live", "may be missing");
  }

  @Test
  void anUnsavedEditSurvivesTurningAuthenticationOnAndOff() {
    expectedErrors = refused(".*", 401) + "|" + refused(".*", 400);
    etcd.keys().put("/draft", "old");
    open("keys?key=/draft");
    browser.click("Edit");
    browser.write("unsaved");
    etcd.users().enableAuth();
    try (Etcd root = Etcd.connect(Settings.of(member).timeout(Chromium.TIMEOUT).user("root", "pw"))) {
      try {
        browser.awaitText("Authentication has been turned on");
        browser.type("User", "root");
        browser.type("Password", "pw" + Keys.ENTER);
        browser.awaitCount("textarea", 1);
      } finally {
        root.users().disableAuth();
      }
    }
    // This saves the wait for the next poll of the user's rights.
    browser.run("return import('./state/query.js').then((query) => query.refreshAll())");
    browser.awaitText("Authentication off");
    browser.save();
    awaitValue("/draft", "unsaved");
    browser.awaitCount("textarea", 0);
    browser.run("sessionStorage.clear()");
  }

  @Test
  void aPrefixIsDeletedOnlyWithTheCountThatWasConfirmed() throws IOException {
    putMany("/old/", 3);
    etcd.keys().put("/older", "stays");
    open("keys?prefix=/old/");
    browser.awaitTextIn("h2", "/old/");
    browser.click("Delete prefix");
    browser.awaitTextIn("dialog", "Delete 3 keys?");
    browser.audit("delete");
    etcd.keys().put("/old/late", "");
    browser.click("Delete 3 keys");
    browser.awaitTextIn("dialog", "nothing was deleted");
    assertThat(keysUnder("/old/")).hasSize(4);
    browser.click("Delete 4 keys");
    browser.awaitCount("dialog", 0);
    assertThat(keysUnder("/old")).containsExactly("/older");
  }

  @Test
  void searchEndsOnEveryPattern() throws IOException {
    etcd.keys().put("/search/" + "a".repeat(200) + "!", "");
    open("keys?regex=1");
    browser.type("Search keys", "job-11[89]" + Keys.ENTER);
    browser.awaitText("matches in", "/app/jobs/job-118");
    browser.audit("search");
    browser.type("Search keys", "/search/(a+)+$" + Keys.ENTER);
    browser.awaitText("No matches");
    expectedErrors = refused("inspect/search", 400);
    browser.type("Search keys", "(" + Keys.ENTER);
    browser.awaitTextIn("[role=alert]", "missing closing )");
  }

  @Test
  void unusualKeysAndValuesStayText() throws IOException {
    etcd.keys().put("/odd/" + MARKUP, MARKUP);
    etcd.keys().put("/odd/rtl\u202egnp.exe", "שלום\u202eabc");
    etcd.keys().put(Bytes.of((byte) '/', (byte) 0xff, (byte) 0), Bytes.of((byte) 0, (byte) 0xfe));
    etcd.keys().put("/odd/empty", "");
    etcd.keys().put("/odd/pod", "k8s\0\n\t\n\2v1\22\3Pod\22\t\n\7\n\5web-0");
    open("keys?key=/odd/" + MARKUP);
    browser.awaitTextIn("h2", MARKUP);
    browser.awaitTextIn("[aria-label=Content]", MARKUP);
    browser.awaitCount("main img, main script", 0);
    browser.click("rtl\\xe2\\x80\\xaegnp.exe");
    browser.awaitText("שלום\\xe2\\x80\\xaeabc");
    browser.audit("unusual");
    browser.click("\\xff\\x00");
    browser.awaitText("00 fe");
    browser.click("empty");
    browser.awaitText("The value is empty");
    browser.click("pod");
    browser.awaitText("Kubernetes kind Pod", "Name web-0");
  }

  @Test
  @Order(Order.DEFAULT + 1) // late, because the key would slow down each search
  void theLargestKeyAndValueAreShownInPart() {
    etcd.keys().put("/large/value", "v".repeat(1_500_000));
    etcd.keys().put("/large/" + "k".repeat(1_500_000), "of the long key");
    open("keys?key=/large/value");
    browser.awaitText("v".repeat(1_000));
    assertThat(browser.text("body").length()).isLessThan(100_000);
    browser.click("First page"); // the long key fills a page of the tree
    browser.click("k".repeat(200) + "…");
    browser.awaitText("of the long key");
    assertThat(browser.text("body").length()).isLessThan(100_000);
    open("");
  }

  @Test
  void aUserSignsInSeesOnlyPermittedKeysAndIsToldWhenTheTokenEnds() throws IOException {
    expectedErrors = refused("auth/authenticate", 400);
    browser.open("about:blank");
    etcd.users().enableAuth();
    try (Etcd root = Etcd.connect(Settings.of(member).timeout(Chromium.TIMEOUT).user("root", "pw"))) {
      try {
        open("keys?key=/app/config");
        signIn("wrong");
        browser.awaitTextIn("[role=alert]", "password is wrong");
        browser.audit("sign-in");
        signIn("pw");
        browser.awaitText("\"replicas\": 3", "Read-only");
        assertThat(browser.text("button")).doesNotContain("Edit", "Delete", "New key");
        assertHidesOtherKeys("keys", "Keys 121");
        assertHidesOtherKeys("keys?q=north&values=1", "1 match in 121 keys");
        assertHidesOtherKeys("space", "In 121 keys");
        assertHidesOtherKeys("", "Keys you may read 121");
        assertHidesOtherKeys("activity", "needs the root role");
        assertHidesOtherKeys("leases", "No leases");
        assertHidesOtherKeys("users", "You may read Keys /app/");
        open("keys?key=/secret/config");
        browser.awaitText("No permission");
        theBrowserLoggedNoOtherError();

        // The member drops the token, as it does when the token expires. Requests that follow have no token.
        expectedErrors = refused(".*", 401) + "|" + refused(".*", 400);
        root.users().changePassword("ada", "new");
        open("keys?key=/app/config");
        browser.awaitText("Your session has expired");
        signIn("new");
        browser.awaitText("\"replicas\": 3");
        browser.click("Sign out");
        browser.awaitText("Sign in to Kvorum");
      } finally {
        browser.open("about:blank");
        root.users().disableAuth();
      }
    }
  }

  @Test
  void onlyAnOriginThatCorsNamesCanWriteAndNoneCanFrameTheConsole() {
    expectedErrors = "(?s).*(/kv/put|frame-ancestors|403).*";
    browser.open(otherSite.origin("127.0.0.1"));
    for (String target : List.of(member, asRemote(member))) {
      OtherSite.tryPuts(browser, target + "/v3/kv/put", "/site/refused-");
      OtherSite.tryPuts(browser, target + "/ui/api/kv/put", "/site/refused-");
    }
    browser.open(otherSite.origin("allowed.test"));
    OtherSite.tryPuts(browser, member + "/ui/api/kv/put", "/site/refused-");
    OtherSite.tryPuts(browser, member + "/v3/kv/put", "/site/");
    assertThat(keysUnder("/site/")).containsExactly("/site/fetch", "/site/form", "/site/no-cors", "/site/socket");
    browser.run("document.querySelector('iframe').src = arguments[0]", asRemote(member) + "/ui/");
    eventually(() -> assertThat(browser.takeErrors()).anyMatch(error -> error.contains("frame-ancestors")));
    browser.open("about:blank");
  }

  @Test
  void thePolicyStopsMarkupFromStringsAndRequestsToOtherSites() {
    expectedErrors = "(?s).*(TrustedHTML|Content Security Policy).*";
    open("");
    assertThat(browser.run("try { document.createElement('p').innerHTML = '<b>'; } catch (e) { return e.name; }"))
        .isEqualTo("TypeError");
    String fetch = "return fetch(arguments[0], {mode: 'no-cors'}).then(() => 'sent', () => 'blocked')";
    assertThat(browser.run(fetch, otherSite.origin("127.0.0.1"))).isEqualTo("blocked");
  }

  @Test
  @Order(Integer.MAX_VALUE) // last, because it destroys the cluster
  void theOverviewShowsAKilledLeaderAndThenALostQuorum() throws IOException {
    Node leader = cluster.leader();
    Node survivor = cluster.follower();
    member = asRemote(survivor.clientUrl());
    browser.open(member + "/ui");
    browser.awaitText(leader.name() + " is the leader", "May still fail 1 member", "3 of 3 voters");
    browser.awaitCount("[role=img] canvas", 3);
    browser.awaitText("Round trips", "Why " + leader.name() + " leads: ");
    browser.audit("overview");

    leader.kill();
    browser.awaitTextIn("[data-role=unreachable]", leader.name());
    browser.awaitText(cluster.leader().name() + " is the leader", "May still fail 0 members", "Findings");
    browser.awaitCount("td.number .badge.neutral", 4);
    browser.audit("leader-killed");

    cluster.up().stream().filter(node -> !node.equals(survivor)).forEach(Node::kill);
    browser.awaitText("This member has no leader", "No quorum");
    browser.audit("no-leader");
    open("keys?key=/app/config");
    browser.click("Edit");
    browser.write("{}");
    expectedErrors = refused("kv/txn", 503);
    browser.save();
    browser.awaitTextIn("dialog [role=alert]", "no leader");
  }

  @Test
  void theOverviewShowsACutLinkAndAPriorityWithNamesAsText() throws IOException {
    open("space");
    browser.awaitLoaded();
    browser.run(
        """
        const original = window.fetch;
        window.fetch = async (...request) => {
          const response = await original(...request);
          if (!response.url.endsWith('inspect/report')) {
            return response;
          }
          const report = await response.json();
          Object.assign(report.members[0], { name: '%1$s', leader_priority: '7' });
          report.links[0].state = 'CUT';
          return Response.json({ ...report, why_leader: '%1$s' });
        };"""
            .formatted(MARKUP));
    try {
      browser.click("Overview");
      browser.awaitText("Priority", "leads: " + MARKUP);
      browser.awaitTextIn("th.number", MARKUP);
      browser.awaitCount("td.number .badge.critical", 2);
      browser.awaitCount("main img, main script", 0);
      browser.audit("cut-link");
    } finally {
      browser.reload();
    }
  }

  private static void open(String address) {
    browser.open(member + "/ui/#/" + address);
    browser.run("return new Promise((drawn) => requestAnimationFrame(() => setTimeout(drawn)))");
  }

  private static void append(String key, String typed) {
    open("keys?key=" + key);
    browser.click("Edit");
    browser.awaitEditor();
    browser.press(Keys.DOWN, Keys.END, typed);
    browser.save();
  }

  private static void signIn(String password) {
    browser.type("User", "ada");
    browser.type("Password", password + Keys.ENTER);
  }

  private static void assertHidesOtherKeys(String address, String expected) {
    open(address);
    browser.awaitText(expected);
    browser.awaitLoaded();
    assertThat(browser.text("body")).doesNotContain("secret");
  }

  private static String refused(String route, int status) {
    return ".*/ui/api/" + route + " - Failed to load resource: .* status of " + status + " .*";
  }

  private static String asRemote(String url) {
    return url.replace("127.0.0.1", Chromium.REMOTE_HOST);
  }

  private static String id(Lease lease) {
    return Long.toHexString(lease.id());
  }

  private static void putMany(String prefix, int count) {
    IntStream.range(0, count)
        .mapToObj(i -> etcd.keys().submit(Put.of(prefix + "job-%03d".formatted(i), "x".repeat(i))))
        .toList()
        .forEach(CompletableFuture::join);
  }

  private static List<String> keysUnder(String prefix) {
    return etcd.keys().get(KeyRange.prefix(prefix)).keyValues().stream().map(found -> found.key().text()).toList();
  }

  private static void awaitValue(String key, String value) {
    eventually(() -> assertThat(etcd.keys().get(key).map(KeyValue::text)).contains(value));
  }
}

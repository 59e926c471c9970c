package dev.kvorum.interop.console;

import static dev.kvorum.interop.console.Browser.eventually;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Bytes;
import dev.kvorum.client.Etcd;
import dev.kvorum.testing.CiTier;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// How the console shows Kubernetes' objects. The Go package `console` compares their fields with Kubernetes' JSON.
/// A string in this class has one character for each byte.
@CiTier
class KubernetesObjectsTest {
  private static final String CONTENT = "[aria-label=Content]";
  private static final String MARKUP = "<img src=x onerror=alert(1)>";
  private static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

  /// A ConfigMap with DEFLATE and a Secret without, as the frame code of Kubernetes 1.38 has written them.
  private static final String DEFLATED =
      "AGs4cwG+wVSbphDs0zGqQjEQheGthL9O89ppX21rP5IYgrkzFw0ihOzddQhTnvbwfws9+7U+X90N4f1H5tGtIPy73Xu76EnmqFOL"
          + "TkUWpkdFuPXGzhSdiixm/UyE4dbScGtpuLU0PGa8ETGEhWAQDILBzzGoVtj7GwAA//8=";
  private static final String STORED =
      "AGs4cwBXka3QeyJhcGlWZXJzaW9uIjoidjEiLCJraW5kIjoiU2VjcmV0IiwibWV0YWRhdGEiOnsibmFtZSI6ImRiIn0sImRhdGEi"
          + "OnsicGFzc3dvcmQiOiJhSFZ1ZEdWeU1RPT0ifX0=";

  @TempDir static Path directory;
  @AutoClose private static ConsoleServer server;
  private static Etcd etcd;
  private static Browser browser;

  @BeforeAll
  static void start() {
    server = new ConsoleServer(directory, "--unsafe-no-fsync");
    etcd = server.etcd;
    browser = server.browser;
  }

  @AfterEach
  void theBrowserLoggedNoError() {
    assertThat(browser.takeErrors()).isEmpty();
  }

  @Test
  void aPodIsShownAsYamlWithItsChanges() throws IOException {
    put("/registry/pods/default/web-0", pod("web:1"));
    put("/registry/pods/default/web-0", pod("web:2"));
    open("key=/registry/pods/default/web-0");
    browser.awaitTextIn(CONTENT, "kind: Pod", "image: web:2", "cpu: 500m", "note: " + MARKUP, "\"999\": new");
    browser.awaitCount("main img", 0);
    assertThat(browser.text(CONTENT)).doesNotContain("managedFields");
    browser.audit("pod");
    browser.click("History");
    browser.awaitTextIn(".diff .removed", "image: web:1");
    browser.awaitTextIn(".diff .added", "image: web:2");
    browser.audit("pod-change");
    browser.click("Managed fields");
    browser.click("Content");
    browser.awaitTextIn(CONTENT, "f:spec: {}", "manager: kubectl");
    browser.click("Managed fields");
    browser.click("Hex");
    browser.awaitTextIn(CONTENT, "6b 38 73 00");
  }

  @Test
  void theSchemasAreLoadedOnlyForAnObject() {
    String loaded = "return performance.getEntriesByType('resource').filter((e) => /schemas|js-yaml/.test(e.name))"
        + ".length";
    put("/plain", "{\"kind\":\"of text\"}");
    put("/object", pod("web:1"));
    open("key=/plain");
    browser.reload();
    browser.awaitTextIn(CONTENT, "of text");
    assertThat(browser.run(loaded)).isEqualTo(0L);
    open("key=/object");
    browser.awaitTextIn(CONTENT, "kind: Pod");
    assertThat(browser.run(loaded)).isEqualTo(2L);
  }

  @Test
  void otherKindsAreShownAsFarAsTheyAreKnown() {
    put("/unknown", object("example.com/v1", "Pod", field(1, field(1, "a")) + field(2, field(3, "b") + "\40\7")));
    put("/custom", "{\"apiVersion\":\"example.com/v1\",\"kind\":\"Widget\",\"metadata\":{},\"id\":9007199254740993}");
    put("/encrypted", "k8s:enc:aescbc:v1:key1:\0\377");
    open("key=/unknown");
    browser.awaitTextIn(CONTENT, "name: a", "\"3\": b", "\"4\": 7");
    open("key=/custom");
    browser.awaitTextIn(CONTENT, "kind: Widget", "id: 9007199254740993");
    browser.click("JSON");
    browser.awaitTextIn(CONTENT, "\"kind\": \"Widget\"");
    open("key=/encrypted");
    browser.awaitText("Encrypted object", "Provider aescbc v1", "Key name key1");
    browser.click("History");
    browser.awaitText("encrypted this object with aescbc v1");
  }

  @Test
  void aCompressedObjectIsShownUnlessItIsDamaged() {
    String deflated = new String(Base64.getDecoder().decode(DEFLATED), StandardCharsets.ISO_8859_1);
    put("/compressed/map", deflated);
    put("/compressed/damaged", deflated.substring(0, deflated.length() - 1));
    put("/compressed/secret", new String(Base64.getDecoder().decode(STORED), StandardCharsets.ISO_8859_1));
    open("key=/compressed/map");
    browser.awaitText("kind: ConfigMap", "long long end", "Size without compression 2.1 kB");
    browser.click("History");
    browser.awaitTextIn(".diff .added", "name: big");
    open("key=/compressed/damaged");
    browser.awaitText("This compressed object is damaged", "00 6b 38 73 01");
    assertHidden("key=/compressed/secret", "password: (hidden)");
    browser.click("Edit");
    browser.awaitText("The data is hidden");
    browser.click("Cancel");
    assertHidden("prefix=/compressed/&tab=history", "password: (hidden)");
  }

  @Test
  void aMalformedDeepOrLargeObjectIsShownAsBytes() {
    String deep = "";
    for (int i = 0; i < 2_000; i++) {
      deep = field(99, deep);
    }
    String deepJson = "[".repeat(9_000) + "]".repeat(9_000);
    Map<String, String> values =
        Map.of(
            "cut", pod("web:1").substring(0, 60),
            "deep", object("v1", "Pod", deep),
            "deep-json", object("apps/v1", "ControllerRevision", field(2, field(1, deepJson))),
            "fields", object("v1", "Pod", field(2, field(2, "").repeat(700_000))),
            "lines", object("v1", "ConfigMap", field(2, field(1, "a") + field(2, "\n".repeat(1_400_000)))));
    values.forEach(
        (name, value) -> {
          put("/bad/" + name, value);
          open("key=/bad/" + name);
          browser.awaitText("/bad/" + name, "malformed, too deep or too large", "6b 38 73 00");
        });
  }

  @Test
  void aSecretIsHiddenEverywhereUntilTheUserAsks() throws IOException {
    String key = "/registry/secrets/default/db";
    long first = put(key, secret("hunter1"));
    put(key, secret("hunter2"));
    assertHidden("key=" + key, "password: (hidden)", LAST_APPLIED + ": (hidden)", "type: Opaque");
    browser.audit("secret");
    assertHidden("key=" + key + "&view=hex", "The data is hidden");
    assertHidden("key=" + key + "&view=text", "The data is hidden");
    browser.click("Edit");
    browser.awaitText("The data is hidden", "Ctrl+Enter saves");
    browser.awaitCount("textarea", 0);
    browser.click("Cancel");
    assertHidden("key=" + key + "&tab=history", "password: (hidden, changed)");
    assertHidden("key=" + key + "&tab=history&rev=" + first, "Created at revision", "password: (hidden)");
    browser.click("Revert to this version");
    browser.awaitTextIn("dialog", "password: (hidden, changed)");
    assertNoData();
    browser.click("Cancel");
    assertHidden("q=hunter&values=1&under=/registry/", key, "Hidden, because");

    open("key=" + key);
    browser.click("Show secret data");
    browser.awaitTextIn(CONTENT, "password: " + base64("hunter2"), "hunter2");
    assertHidden("prefix=/registry/secrets/&tab=live", "No changes yet", "Live");
    put(key, secret("hunter3"));
    browser.awaitText("Updated");
    assertNoData();
    assertHidden("key=" + key, "password: (hidden)");
  }

  @Test
  void aSecretIsHiddenAsJsonAtAnotherKeyAsYamlAndIfItIsMalformed() {
    put("/json", "{\"kind\":\"Secret\",\"apiVersion\":\"v1\",\"metadata\":{},\"stringData\":{\"a\":\"hunter1\"}}");
    assertHidden("key=/json", "a: (hidden)");
    assertHidden("key=/json&view=json", "The data is hidden");
    put("/copy", secret("hunter1") + "\377");
    assertHidden("key=/copy", "malformed", "The data is hidden");
    put("/copy", "text");
    assertHidden("key=/copy&tab=history", "The data is hidden");
    put("/registry/secrets/default/yaml", "apiVersion: v1\ndata:\n  a: hunter1\nkind: Secret\n");
    assertHidden("key=/registry/secrets/default/yaml", "The data is hidden");
    put("/registry/secrets/default/no-kind", "k8s\0\377hunter1");
    assertHidden("key=/registry/secrets/default/no-kind", "The data is hidden");
    browser.click("Show the data");
    browser.awaitTextIn(CONTENT, "6b 38 73 00");
  }

  @Test
  void savingKeepsTheBytesAndRefusesText() {
    long created = put("/edited", pod("web:1"));
    open("key=/edited");
    browser.awaitTextIn(CONTENT, "kind: Pod");
    browser.click("Edit");
    browser.save();
    eventually(() -> assertThat(etcd.keys().get("/edited").orElseThrow().modRevision()).isGreaterThan(created));
    browser.awaitText("Version 2");
    browser.click("Edit");
    browser.write("20");
    browser.click("As text");
    browser.write("kind: Pod");
    browser.click("Save");
    browser.awaitText("Text cannot replace an object");
    browser.click("Cancel");
    browser.click("Discard");
    assertThat(etcd.keys().get("/edited").orElseThrow().value()).isEqualTo(bytes(pod("web:1")));
  }

  private static void assertHidden(String query, String... texts) {
    open(query);
    browser.awaitText(texts);
    assertNoData();
  }

  private static void assertNoData() {
    assertThat(String.valueOf(browser.run("return document.body.outerHTML")))
        .doesNotContainPattern("hunter(</mark>)?\\d")
        .doesNotContain(base64("hunter"), "6b 38 73 00");
  }

  private static void open(String query) {
    server.open("keys?" + query);
  }

  private static long put(String key, String value) {
    etcd.keys().put(bytes(key), bytes(value));
    return etcd.keys().get(key).orElseThrow().modRevision();
  }

  private static String pod(String image) {
    String managed = field(17, field(1, "kubectl") + field(7, field(1, "{\"f:spec\":{}}")));
    String metadata = field(1, "web-0") + field(3, "default") + field(12, field(1, "note") + field(2, MARKUP));
    String limits = field(8, field(1, field(1, "cpu") + field(2, field(1, "500m"))));
    String spec = field(2, field(1, "web") + field(2, image) + limits) + field(999, "new");
    return object("v1", "Pod", field(1, metadata + managed) + field(2, spec));
  }

  private static String secret(String password) {
    String applied = field(1, LAST_APPLIED) + field(2, "{\"stringData\":{\"password\":\"" + password + "\"}}");
    String data = field(2, field(1, "password") + field(2, password));
    return object(
        "v1", "Secret", field(1, field(1, "db") + field(12, applied)) + data + field(3, "Opaque") + field(9, password));
  }

  private static String object(String apiVersion, String kind, String message) {
    return "k8s\0" + field(1, field(1, apiVersion) + field(2, kind)) + field(2, message);
  }

  private static String field(int number, String content) {
    return varint(number << 3 | 2) + varint(content.length()) + content;
  }

  private static String varint(int value) {
    return value < 0x80 ? Character.toString(value) : Character.toString((value & 0x7f) | 0x80) + varint(value >> 7);
  }

  private static Bytes bytes(String value) {
    return Bytes.of(value.getBytes(ISO_8859_1));
  }

  private static String base64(String value) {
    return Base64.getEncoder().encodeToString(value.getBytes(ISO_8859_1));
  }
}

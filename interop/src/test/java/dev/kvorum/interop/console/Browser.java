package dev.kvorum.interop.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.Await;
import dev.kvorum.testing.Repository;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.openqa.selenium.By;
import org.openqa.selenium.InvalidElementStateException;
import org.openqa.selenium.Keys;
import org.openqa.selenium.OutputType;
import org.openqa.selenium.StaleElementReferenceException;
import org.openqa.selenium.WebElement;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.interactions.Actions;
import org.openqa.selenium.logging.LogEntry;
import org.openqa.selenium.logging.LogType;

/// One browser tab. Controls are found by their label or text, and each action waits until it is possible.
public final class Browser implements AutoCloseable {
  private static final Path SCREENSHOTS = Repository.module("interop").resolve("target/screenshots");

  private static final String FIND =
      """
      const [selector, name] = arguments;
      const scope = document.querySelector('dialog[open]') ?? document;
      return [...scope.querySelectorAll(selector)].find((control) => control.checkVisibility() && !control.disabled
          && (control.ariaLabel ?? (control.labels?.[0] ?? control).innerText).trim().split('\\n')[0] === name);
      """;
  private static final String EDITOR_CONTENT =
      "return document.querySelector('.code-editor')?.shadowRoot?.querySelector('.cm-content')";
  private static final String SERIOUS_FINDINGS =
      """
      return axe.run({...arguments[0], resultTypes: ['violations'], preload: false}).then(({violations}) => violations
          .filter(({impact}) => impact === 'serious' || impact === 'critical')
          .flatMap(({id, nodes}) => nodes.map((node) => `${id}: ${node.html} ${node.failureSummary}`)));
      """;

  private final ChromeDriver driver = Chromium.start();

  public void open(String url) {
    driver.get(url);
  }

  void reload() {
    driver.navigate().refresh();
  }

  void back() {
    driver.navigate().back();
  }

  /// If the script returns a promise, this waits for its value.
  @Nullable Object run(String script, Object... arguments) {
    return driver.executeScript(script, arguments);
  }

  public void click(String name) {
    eventually(() -> find("a, button, [role=treeitem]", name).click());
  }

  /// Replaces the content of a field.
  void type(String label, String text) {
    eventually(() -> find("input, textarea", label).sendKeys(Keys.chord(Keys.CONTROL, "a"), text));
  }

  void tick(String label) {
    eventually(() -> find("[type=checkbox]", label).click());
  }

  /// Chooses the file of the open dialog.
  void upload(Path file) {
    driver.findElement(By.cssSelector("dialog [type=file]")).sendKeys(file.toString());
  }

  void downloadTo(Path directory) {
    driver.executeCdpCommand(
        "Browser.setDownloadBehavior", Map.of("behavior", "allow", "downloadPath", directory.toString()));
  }

  /// @param languages as in the header `Accept-Language`
  void preferLanguages(String languages) {
    driver.executeCdpCommand("Emulation.setUserAgentOverride", Map.of("userAgent", "", "acceptLanguage", languages));
  }

  /// Waits until the code editor has loaded, and has the focus.
  void awaitEditor() {
    awaitCount(".code-editor:focus-within", 1);
  }

  /// Replaces the text of the code editor.
  void write(String text) {
    eventually(
        () -> {
          Object content = run(EDITOR_CONTENT);
          assertThat(content).as("the code editor").isInstanceOf(WebElement.class);
          run("arguments[0].focus()", Objects.requireNonNull(content));
        });
    new Actions(driver).keyDown(Keys.CONTROL).sendKeys("a").keyUp(Keys.CONTROL).sendKeys(text).perform();
  }

  /// Saves the editor's text, and confirms the difference.
  void save() {
    click("Save");
    confirmSave();
  }

  void confirmSave() {
    awaitTextIn("dialog", "Save these changes?");
    click("Save");
  }

  void press(CharSequence... keys) {
    new Actions(driver).sendKeys(keys).perform();
  }

  void tabTo(String role, String name) {
    eventually(
        () -> {
          press(Keys.TAB);
          WebElement focused = driver.switchTo().activeElement();
          assertThat(focused.getAriaRole() + " " + focused.getAccessibleName()).isEqualTo(role + " " + name);
        });
  }

  private WebElement find(String selector, String name) {
    if (run(FIND, selector, name) instanceof WebElement control) {
      return control;
    }
    throw new AssertionError("no control \"" + name + "\" in: " + text("body"));
  }

  /// The visible text of all matching elements, with single spaces between the words.
  String text(String selector) {
    String script = "return [...document.querySelectorAll(arguments[0])].map((found) => found.innerText).join(' ')";
    return String.valueOf(run(script, selector)).replaceAll("[\\s\\h]+", " ");
  }

  public void awaitText(String... texts) {
    awaitTextIn("body", texts);
  }

  void awaitTextIn(String selector, String... texts) {
    eventually(() -> assertThat(text(selector)).as(selector).contains(texts));
  }

  void awaitCount(String selector, long count) {
    String script = "return document.querySelectorAll(arguments[0]).length";
    eventually(() -> assertThat(run(script, selector)).as(selector).isEqualTo(count));
  }

  void awaitLoaded() {
    awaitCount("[aria-busy=true]", 0);
  }

  /// In both themes, saves a screenshot and requires that axe has no serious finding. The page must fit a wide and a
  /// narrow window.
  void audit(String name) throws IOException {
    awaitLoaded();
    if (Boolean.FALSE.equals(run("return 'axe' in window"))) {
      try (InputStream axe = Objects.requireNonNull(Browser.class.getResourceAsStream("/axe.min.js"))) {
        run(new String(axe.readAllBytes(), StandardCharsets.UTF_8));
      }
    }
    audit(name, "dark", Map.of("runOnly", List.of("color-contrast", "link-in-text-block")));
    audit(name, "light", Map.of());
    assertFits(name);
    try {
      Chromium.resize(driver, true);
      eventually(() -> assertFits(name + " in a narrow window"));
      screenshot(name + "-narrow");
    } finally {
      Chromium.resize(driver, false);
    }
  }

  private void assertFits(String name) {
    assertThat(run("return [...document.querySelectorAll('html, main')].some((e) => e.scrollWidth > e.clientWidth)"))
        .as("%s scrolls sideways", name)
        .isEqualTo(false);
  }

  private void audit(String name, String theme, Map<String, Object> axeOptions) throws IOException {
    driver.executeCdpCommand(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", theme))));
    awaitCount("html[data-theme=" + theme + "]", 1);
    screenshot(name + "-" + theme);
    assertThat((List<?>) run(SERIOUS_FINDINGS, axeOptions)).as("axe on %s, %s", name, theme).isEmpty();
  }

  private void screenshot(String name) throws IOException {
    Files.write(Files.createDirectories(SCREENSHOTS).resolve(name + ".png"), driver.getScreenshotAs(OutputType.BYTES));
  }

  /// The errors and warnings in the browser's console since the last call.
  List<String> takeErrors() {
    return driver.manage().logs().get(LogType.BROWSER).getAll().stream().map(LogEntry::getMessage).toList();
  }

  /// Repeats `step` until it succeeds.
  public static void eventually(Runnable step) {
    String[] failure = {""};
    Await.slowly(
        () -> failure[0],
        Chromium.TIMEOUT,
        () -> {
          try {
            step.run();
            return true;
          } catch (AssertionError | StaleElementReferenceException | InvalidElementStateException e) {
            failure[0] = e.toString();
            return false;
          }
        });
  }

  @Override
  public void close() {
    driver.quit();
  }
}

package dev.kvorum.interop.console;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.Ports;
import java.io.File;
import java.time.Duration;
import java.util.Map;
import org.openqa.selenium.chrome.ChromeDriver;
import org.openqa.selenium.chrome.ChromeDriverService;
import org.openqa.selenium.chrome.ChromeOptions;

/// Starts Debian's Chromium without a window. It can reach only the loopback address.
final class Chromium {
  /// A name of the loopback address that the browser treats like a remote host without TLS.
  static final String REMOTE_HOST = "member.test";

  static final Duration TIMEOUT = Duration.ofSeconds(60);

  /// Without this path, Selenium would run its manager, which downloads a driver and sends usage statistics.
  private static final File DRIVER = new File("/usr/bin/chromedriver");

  private Chromium() {}

  static ChromeDriver start() {
    assertThat(DRIVER).as("the Debian package chromium-driver").exists();
    ChromeOptions options = new ChromeOptions();
    options.setBinary("/usr/bin/chromium");
    options.addArguments(
        "--headless", "--no-sandbox", "--disable-gpu", "--disable-dev-shm-usage", "--disable-extensions",
        "--disable-component-update", "--no-proxy-server", "--force-prefers-reduced-motion", "--lang=en-US",
        "--disable-back-forward-cache",
        "--host-resolver-rules=MAP *.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1");
    options.setExperimentalOption("prefs", Map.of("credentials_enable_service", false));
    options.setCapability("goog:loggingPrefs", Map.of("browser", "WARNING"));
    options.setScriptTimeout(TIMEOUT);
    ChromeDriverService service =
        new ChromeDriverService.Builder()
            .usingDriverExecutable(DRIVER)
            .usingPort(Ports.reserve())
            .withTimeout(TIMEOUT)
            .build();
    ChromeDriver driver = new ChromeDriver(service, options);
    resize(driver, false);
    return driver;
  }

  static void resize(ChromeDriver driver, boolean isNarrow) {
    driver.executeCdpCommand(
        "Emulation.setDeviceMetricsOverride",
        Map.of(
            "width", isNarrow ? 480 : 1280, "height", isNarrow ? 1400 : 800, "deviceScaleFactor", 1, "mobile", false));
  }
}

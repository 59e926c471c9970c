package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.kvorum.env.NativeText;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GoPathTest {
  /// Text that holds the byte E9, an é in Latin-1.
  private static final String LATIN_1 = "donn\uDCE9es";

  private static ServerConfig serve(Map<String, String> environment, String... words) {
    StartRequest request = Arguments.read("etcd", List.of(words), environment, () -> "");
    assertThat(request).isInstanceOf(StartRequest.Serve.class);
    return ((StartRequest.Serve) request).config();
  }

  @ParameterizedTest
  @CsvSource({
    "/var/lib/etcd, /var/lib/etcd",
    "/var//lib/etcd/, /var/lib/etcd",
    "current/../data, data",
    "/missing/../data/./x/, /data/x",
    "../up/../../side, ../../side",
    "/../x, /x",
    "., .",
    "x/.., .",
    "' a b//\"c\"', ' a b/\"c\"'",
    "~/x, ~/x"
  })
  void aDirectoryIsTheOneThatEtcdJoinsNamesTo(String given, String directory) throws ValueException {
    assertThat(GoPath.directory(given)).hasToString(directory);
  }

  @Test
  void everySettingThatNamesAFileKeepsTheBytesItWasGiven() throws ValueException {
    for (ServerConfig config :
        List.of(
            serve(Map.of(), "--data-dir=" + LATIN_1, "--wal-dir=" + LATIN_1, "--log-outputs=" + LATIN_1),
            serve(Map.of("ETCD_DATA_DIR", LATIN_1, "ETCD_WAL_DIR", LATIN_1, "ETCD_LOG_OUTPUTS", LATIN_1)))) {
      assertThat(config.dataDir()).isEqualTo(NativeText.path(LATIN_1));
      assertThat(config.walDir()).isEqualTo(NativeText.path(LATIN_1));
      assertThat(config.logging().outputs()).containsExactly(LATIN_1);
      assertThat(config.walDirGiven()).as("what the log shows").isEqualTo("donn\uFFFDes");
    }
  }

  @Test
  void aNameIsTextAndTheDirectoryCalledAfterItIsNot() {
    ServerConfig config = serve(Map.of(), "--name=" + LATIN_1, "--initial-cluster=donn\uFFFDes=http://localhost:2380");
    assertThat(config.name()).isEqualTo("donn\uFFFDes");
    assertThat(config.dataDir()).isEqualTo(NativeText.path(LATIN_1 + ".etcd"));
  }

  @ParameterizedTest
  @CsvSource({
    "/var/log/etcd.log, /var/log/etcd.log",
    "file:///var/log/my%20etcd.log, /var/log/my etcd.log",
    "FILE://localhost/x, /x",
    "etcd.log, etcd.log"
  })
  void aLogFileMayBeGivenAsAUrl(String given, String file) throws ValueException {
    assertThat(GoPath.ofLog(given)).hasToString(file);
  }

  @Test
  void aUrlThatNamesNoFileOfThisMachineIsRefused() {
    for (String url : List.of("file:x", "file://elsewhere/x", "file:///a b", "file:///x?y")) {
      assertThatExceptionOfType(ValueException.class).as(url).isThrownBy(() -> GoPath.ofLog(url));
    }
  }

  @Test
  void whatNoFileCanBeCalledIsRefused() {
    assertThatExceptionOfType(ValueException.class)
        .isThrownBy(() -> GoPath.of("a\0b"))
        .withMessage("open \"a\\x00b\": invalid argument");
  }
}

package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.embed.Kvorum;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuotaOutputTest {
  @TempDir Path directory;

  private Kvorum.Builder withQuotas(String quotas) throws IOException {
    return Kvorum.builder().flag("quota-file", Files.writeString(directory.resolve("q"), quotas).toString());
  }

  @Test
  void duAndTheDoctorShowHowFullEachQuotaIs() throws IOException {
    String quotas =
        """
        quotas:
          - {prefix: "", bytes: 1000, history: true, warn-only: true}
          - {prefix: /a/, keys: 1}
          - {prefix: /b/, keys: 4, bytes: 1Mi}
        """;
    try (Etcdctl tool = new Etcdctl(withQuotas(quotas).start())) {
      tool.run("put /a/1 123456");
      assertThat(tool.run("put /a/2 1").err()).contains("quota exceeded: prefix \"/a/\" is limited to 1 key");
      assertThat(tool.run("du").out())
          .contains(
              """
              FULL    KEYS           BYTES  QUOTA
              100%  1 of 1            10 B  /a/         refuses writes
                1%       1  10 B of 1.0 kB  (all keys)  history included, only warns
                0%  0 of 4   0 B of 1.0 MB  /b/

              Database:\
              """);
      assertThat(tool.run("du /a/x -w json").out())
          .contains(
              """
              "quotas":[{"prefix":"L2Ev","bytes":10,"max_bytes":-1,"keys":1,"max_keys":1,"counts_history":false,\
              "is_warn_only":false,"is_refusing":true},{"prefix":"",\
              """)
          .doesNotContain("L2Iv");
      assertThat(tool.run("doctor").out()).contains("CRITICAL prefix-quota-near: The prefix \"/a/\" takes 100%");
      assertThat(tool.run("du -- /a/").status()).isZero();
    }
  }
}

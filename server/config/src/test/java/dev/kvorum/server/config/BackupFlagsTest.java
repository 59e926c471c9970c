package dev.kvorum.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BackupFlagsTest {
  private static final String WITH_SECRET = "s3://key:sesame@bucket";

  @Test
  void aUrlWithCredentialsIsRefusedAndNeverLogged() {
    StartRequest byFlag = Arguments.read("etcd", List.of("--backup-url", WITH_SECRET), Map.of(), () -> "");
    StartRequest byVariable = Arguments.read("etcd", List.of(), Map.of("ETCD_BACKUP_URL", WITH_SECRET), () -> "");

    for (StartRequest request : List.of(byFlag, byVariable)) {
      assertThat(request).isInstanceOf(StartRequest.Refused.class);
      assertThat(request.toString()).contains("credentials", Secrets.HIDDEN).doesNotContain("sesame");
    }
  }
}

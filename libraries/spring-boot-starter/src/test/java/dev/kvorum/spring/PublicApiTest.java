package dev.kvorum.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.ApiFile;
import dev.kvorum.testing.Repository;
import dev.kvorum.testing.Signatures;
import org.junit.jupiter.api.Test;

class PublicApiTest {
  @Test
  void noChangeBreaksACaller() throws Exception {
    ApiFile.of("spring-boot-starter").check(Signatures.ofPackage(EtcdLock.class));
  }

  @Test
  void theMetadataForIdesHasDescriptionsAndDefaults() {
    assertThat(
            Repository.module("spring-boot-starter")
                .resolve("target/classes/META-INF/spring-configuration-metadata.json"))
        .content()
        .contains("\"etcd.ssl.ca-certificate\"", "\"Password of the user.\"", "\"locks", "management.health.etcd")
        .contains("\"etcd.enabled\"", "\"etcd.leader.role\"", "\"etcd.config.format\"");
  }
}

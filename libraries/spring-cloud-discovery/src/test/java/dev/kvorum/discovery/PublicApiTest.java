package dev.kvorum.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.ApiFile;
import dev.kvorum.testing.Repository;
import dev.kvorum.testing.Signatures;
import org.junit.jupiter.api.Test;

class PublicApiTest {
  @Test
  void noChangeBreaksACaller() throws Exception {
    ApiFile.of("spring-cloud-discovery").check(Signatures.ofPackage(EtcdDiscoveryAutoConfiguration.class));
  }

  @Test
  void theMetadataForIdesHasDescriptionsAndDefaults() {
    assertThat(
            Repository.module("spring-cloud-discovery")
                .resolve("target/classes/META-INF/spring-configuration-metadata.json"))
        .content()
        .contains("\"etcd.discovery.instance-zone\"", "\"Metadata to register.\"", "\"services\"");
  }
}

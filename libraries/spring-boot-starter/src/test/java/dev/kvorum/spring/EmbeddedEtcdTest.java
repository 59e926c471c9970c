package dev.kvorum.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.client.Etcd;
import dev.kvorum.junit.EtcdCluster;
import dev.kvorum.junit.EtcdTest;
import dev.kvorum.testing.Await;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.core.env.Environment;
import org.springframework.test.annotation.DirtiesContext;

@SpringBootTest(
    classes = TestApplication.Starter.class,
    properties = {
      "spring.config.import=etcd:app/", "etcd.namespace=team/", "etcd.endpoints=127.0.0.1:1", "etcd.user=production"
    })
@EmbeddedEtcd(keys = "app/url=a?b=c", members = 3)
@DirtiesContext
@Timeout(60)
class EmbeddedEtcdTest {
  @Test
  void theImportsAndTheClientUseTheCluster(
      @Autowired Environment environment, @Autowired Etcd etcd, @Autowired EtcdCluster cluster) {
    assertThat(environment.getProperty("url")).isEqualTo("a?b=c");
    etcd.keys().put("app/title", "Sales");
    Await.until("the new title", () -> "Sales".equals(environment.getProperty("title")));
    assertThat(cluster.members()).hasSize(3);
    assertThat(cluster.client().keys().get("team/app/title")).isPresent();
  }

  @Nested
  @EtcdTest
  class BesideTheExtension {
    private final Etcd ofConstructor;

    @Autowired
    BesideTheExtension(Etcd etcd) {
      this.ofConstructor = etcd;
    }

    @Test
    void onlyAnAutowiredParameterIsTheBean(Etcd ofExtension, @Autowired Etcd bean) {
      assertThat(bean).isSameAs(ofConstructor);
      assertThat(bean.keys().get("app/url")).isPresent();
      assertThat(ofExtension.keys().get("team/app/url")).isEmpty();
    }
  }
}

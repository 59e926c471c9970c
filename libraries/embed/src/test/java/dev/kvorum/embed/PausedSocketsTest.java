package dev.kvorum.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Keys;
import dev.kvorum.client.RequestException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PausedSocketsTest {
  private static void assertSilent(Keys keys) {
    assertThatExceptionOfType(RequestException.class).isThrownBy(() -> keys.within(Duration.ofMillis(200)).get("k"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aPausedMemberAnswersNoReadOnASocket(boolean hasListener) {
    Kvorum.Builder builder = Kvorum.builder();
    if (hasListener) {
      builder.listenClientUrls("http://127.0.0.1:0").advertiseClientUrls("http://127.0.0.1:0");
    }
    try (Kvorum etcd = builder.start();
        Etcd client = Etcd.connect(etcd.listen().getFirst().toString())) {
      EmbeddedMember member = etcd.leader();
      client.keys().put("k", "v");

      member.pause();
      assertSilent(client.keys());
      member.resume();

      assertThat(client.keys().get("k")).isPresent();
      member.pause(); // the close must not wait for a resume
    }
  }

  @Test
  void aPortThatOpensDuringAPauseIsSilentUntilTheRestart() {
    try (Kvorum etcd = Kvorum.start()) {
      EmbeddedMember member = etcd.leader();
      member.pause();
      try (Etcd client = Etcd.connect(member.listen().toString())) {
        assertSilent(client.keys());

        member.restart();

        assertThat(client.keys().get("k")).isEmpty();
      }
    }
  }
}

package dev.kvorum.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.PeerApi.ServerVersions;
import dev.kvorum.state.schema.Version;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PeerJsonTest {
  /// The texts are etcd's own.
  @Test
  void hashesAreWrittenAsEtcdWritesThem() throws Exception {
    KeyHash hash = new KeyHash(86, (int) 2782094867L, 30, 86);
    String text = "{\"header\":{\"revision\":86},\"hash\":2782094867,\"compact_revision\":30,\"hash_revision\":86}";
    assertThat(PeerJson.hash(hash)).isEqualTo(text);
    assertThat(PeerJson.readHash(text)).isEqualTo(hash);
    KeyHash never = new KeyHash(1, 5, -1, 1);
    assertThat(PeerJson.hash(never))
        .isEqualTo("{\"header\":{\"revision\":1},\"hash\":5,\"compact_revision\":-1,\"hash_revision\":1}");
    assertThat(PeerJson.readHash(PeerJson.hash(never))).isEqualTo(never);
  }

  @Test
  void theNewestRevisionIsAskedForWithoutANumber() throws Exception {
    assertThat(PeerJson.revision(0)).isEqualTo("{}");
    assertThat(PeerJson.revision(86)).isEqualTo("{\"revision\":86}");
    assertThat(PeerJson.readRevision("{}")).isZero();
    assertThat(PeerJson.readRevision("{\"revision\":86}")).isEqualTo(86);
  }

  @Test
  void versionsAreReadAlsoFromMembersThatHaveFewer() throws Exception {
    String text = "{\"etcdserver\":\"3.7.5\",\"etcdcluster\":\"3.7.0\",\"storage\":\"3.7.0\"}";
    ServerVersions versions = new ServerVersions(Version.SERVER, Version.V3_7, Version.V3_7);
    assertThat(PeerJson.versions(versions)).isEqualTo(text);
    assertThat(PeerJson.readVersions(text)).isEqualTo(versions);
    assertThat(PeerJson.readVersions("{\"etcdserver\":\"3.5.21\",\"etcdcluster\":\"not_decided\"}"))
        .isEqualTo(new ServerVersions(new Version(3, 5, 21, ""), null, null));
  }

  @ParameterizedTest(name = "{0}")
  @ValueSource(strings = {"", "null", "[]", "{", "{\"revision\":\"x\"}", "{\"revision\":{}}"})
  void whatIsNoQuestionIsRefused(String text) {
    assertThatThrownBy(() -> PeerJson.readRevision(text)).isInstanceOf(IOException.class);
    assertThatThrownBy(() -> PeerJson.readVersions(text)).isInstanceOf(IOException.class);
  }
}

package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.rig.Node;
import dev.kvorum.rig.Program;
import dev.kvorum.rig.TlsFiles;
import dev.kvorum.testing.CiTier;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The Java client jetcd over TLS. One certificate is the server's, the client's, and the one that both trust.
@CiTier
class JetcdTlsTest {
  private static final long PATIENCE_SECONDS = 60;
  private static final ByteSequence KEY = ByteSequence.from("key", StandardCharsets.UTF_8);

  @TempDir Path directory;

  @Test
  void itIsServedOverEachVersionWithAndWithoutACertificate() throws Exception {
    TlsFiles files = TlsFiles.selfSigned(directory);
    String[] flags = files.flags("--").toArray(String[]::new);
    try (Node etcd = Node.alone(Program.underTest(), directory, flags).useClientTls().serve()) {
      converse(etcd, files, "TLSv1.2", false);
      converse(etcd, files, "TLSv1.3", false);
    }
    String[] asking = files.mutualFlags("--").toArray(String[]::new);
    try (Node etcd = Node.alone(Program.underTest(), directory, asking).useClientTls().serve()) {
      converse(etcd, files, "TLSv1.2", true);
      converse(etcd, files, "TLSv1.3", true);
    }
  }

  private void converse(Node etcd, TlsFiles files, String version, boolean shown) throws Exception {
    try (Client client =
        Client.builder()
            .endpoints(etcd.clientUrl())
            .sslContext(
                context -> {
                  context.trustManager(files.certificate().toFile()).protocols(version);
                  if (shown) {
                    context.keyManager(files.certificate().toFile(), files.privateKey().toFile());
                  }
                })
            .build()) {
      long revision = await(client.getKVClient().put(KEY, KEY)).getHeader().getRevision();
      CompletableFuture<WatchResponse> seen = new CompletableFuture<>();
      WatchOption option = WatchOption.builder().withRevision(revision).build();
      try (Watch.Watcher watcher =
          client.getWatchClient().watch(KEY, option, Watch.listener((WatchResponse r) -> seen.complete(r)))) {
        assertThat(await(seen).getEvents().getFirst().getKeyValue().getModRevision()).isEqualTo(revision);
      }
    }
  }

  private static <T> T await(CompletableFuture<T> future) throws Exception {
    return future.get(PATIENCE_SECONDS, TimeUnit.SECONDS);
  }
}

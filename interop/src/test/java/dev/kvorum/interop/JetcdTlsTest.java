package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.testing.CiTier;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.watch.WatchResponse;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The Java client jetcd over TLS. One certificate is the server's, the client's, and the one that both trust.
@CiTier
class JetcdTlsTest {
  private static final long PATIENCE_SECONDS = 60;
  private static final char[] PASSWORD = "password".toCharArray();
  private static final ByteSequence KEY = ByteSequence.from("key", StandardCharsets.UTF_8);

  @TempDir Path directory;

  @Test
  void itIsServedOverEachVersionWithAndWithoutACertificate() throws Exception {
    makeCertificate();
    String[] flags = {"--cert-file=" + certificate(), "--key-file=" + privateKey()};
    try (EtcdProcess etcd = EtcdProcess.startTls(directory, flags)) {
      converse(etcd, "TLSv1.2", false);
      converse(etcd, "TLSv1.3", false);
    }
    String[] asking = {flags[0], flags[1], "--trusted-ca-file=" + certificate(), "--client-cert-auth"};
    try (EtcdProcess etcd = EtcdProcess.startTls(directory, asking)) {
      converse(etcd, "TLSv1.2", true);
      converse(etcd, "TLSv1.3", true);
    }
  }

  private Path certificate() {
    return directory.resolve("cert.pem");
  }

  private Path privateKey() {
    return directory.resolve("key.pem");
  }

  private void makeCertificate() throws Exception {
    Path store = directory.resolve("store");
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-genkeypair", "-alias", "own",
                "-keyalg", "EC", "-dname", "CN=own", "-ext", "san=ip:127.0.0.1", "-storetype", "PKCS12",
                "-storepass", new String(PASSWORD), "-keystore", store.toString())
            .inheritIO()
            .start();
    assertThat(keytool.waitFor()).isZero();
    KeyStore own = KeyStore.getInstance(store.toFile(), PASSWORD);
    write(certificate(), "CERTIFICATE", own.getCertificate("own").getEncoded());
    write(privateKey(), "PRIVATE KEY", own.getKey("own", PASSWORD).getEncoded());
  }

  private static void write(Path file, String label, byte[] der) throws IOException {
    String text = Base64.getMimeEncoder().encodeToString(der);
    Files.writeString(file, "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
  }

  private void converse(EtcdProcess etcd, String version, boolean shown) throws Exception {
    try (Client client =
        Client.builder()
            .endpoints(etcd.endpoint())
            .sslContext(
                context -> {
                  context.trustManager(certificate().toFile()).protocols(version);
                  if (shown) {
                    context.keyManager(certificate().toFile(), privateKey().toFile());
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

package dev.kvorum.s3;

import static dev.kvorum.s3.MockEndpoint.EMPTY_LISTING;
import static dev.kvorum.s3.MockEndpoint.STALL;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.kvorum.env.store.ObjectStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Scanner;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class TlsTest {
  /// More than the buffers of two sockets hold.
  private static final ObjectStore.Content LARGE = out -> out.write(new byte[16 << 20]);

  private static SSLContext context;
  private static Path bundle;

  @AutoClose private final MockEndpoint mock;

  TlsTest() throws IOException {
    HttpsServer server = HttpsServer.create();
    server.setHttpsConfigurator(new HttpsConfigurator(context));
    mock = new MockEndpoint(server);
    mock.variables.put("AWS_CA_BUNDLE", bundle.toString());
  }

  @BeforeAll
  static void makeCertificate(@TempDir Path directory) throws Exception {
    Path file = directory.resolve("keys.p12");
    ProcessBuilder keytool =
        new ProcessBuilder(
            System.getProperty("java.home") + "/bin/keytool", "-genkeypair", "-keyalg", "EC", "-alias", "s3", "-dname",
            "CN=s3", "-ext", "san=ip:127.0.0.1,dns:s3.invalid", "-storepass", "secret", "-keystore", file.toString());
    assertThat(keytool.start().waitFor()).isZero();
    KeyStore keys = KeyStore.getInstance(file.toFile(), "secret".toCharArray());
    KeyManagerFactory factory = KeyManagerFactory.getInstance("SunX509");
    factory.init(keys, "secret".toCharArray());
    context = SSLContext.getInstance("TLS");
    context.init(factory.getKeyManagers(), null, null);
    String certificate = Base64.getMimeEncoder().encodeToString(keys.getCertificate("s3").getEncoded());
    bundle = directory.resolve("ca.pem");
    Files.writeString(bundle, "-----BEGIN CERTIFICATE-----\n" + certificate + "\n-----END CERTIFICATE-----\n");
  }

  @Test
  void onlyTheCaBundleMakesAPrivateCertificateTrusted() throws IOException {
    assertThat(mock.store(EMPTY_LISTING).list("")).isEmpty();
    mock.variables.remove("AWS_CA_BUNDLE");
    assertThatIOException().isThrownBy(() -> mock.store().list("")).withMessageContaining("unknown authority");
    mock.variables.put("AWS_CA_BUNDLE", bundle + ".absent");
    assertThatIOException().isThrownBy(() -> mock.store().list("")).withMessageContaining("ca.pem.absent");
  }

  @Test
  void aCertificateForAnotherHostIsRefused() {
    mock.variables.put("AWS_ENDPOINT_URL", mock.url().replace("127.0.0.1", "localhost"));
    assertThatIOException()
        .isThrownBy(() -> mock.store(EMPTY_LISTING).list(""))
        .withMessageContaining("not localhost");
    assertThat(mock.requests).isEmpty();
  }

  @Test
  void httpsProxyIsAskedForATunnel() throws Exception {
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
        ServerSocket proxy = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      mock.variables.put("HTTPS_PROXY", "127.0.0.1:" + proxy.getLocalPort());
      mock.variables.put("AWS_ENDPOINT_URL", "https://s3.invalid");
      S3Store store = mock.store(EMPTY_LISTING);
      Future<List<ObjectStore.Item>> listing = threads.submit(() -> store.list(""));
      try (Socket client = proxy.accept();
          Socket target = new Socket("127.0.0.1", URI.create(mock.url()).getPort())) {
        Scanner head = new Scanner(client.getInputStream(), StandardCharsets.UTF_8);
        assertThat(head.findWithinHorizon("(?s).*?\r\n\r\n", 0)).startsWith("CONNECT s3.invalid:443 ");
        client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.UTF_8));
        threads.submit(() -> client.getInputStream().transferTo(target.getOutputStream()));
        threads.submit(() -> target.getInputStream().transferTo(client.getOutputStream()));
        assertThat(listing.get()).isEmpty();
      }
    }
  }

  /// Closing a TLS socket can wait for the thread that writes to it.
  @Test
  void anUploadThatTheStoreDoesNotReadTimesOut() {
    S3Store store = mock.store(Duration.ofMillis(300), STALL);
    assertThatIOException().isThrownBy(() -> store.put("a", 1L << 40, LARGE)).withMessageContaining("timed out");
  }

  @Test
  void closingTheStoreEndsAStalledUpload() throws InterruptedException {
    S3Store store = mock.store(Duration.ofHours(1), STALL);
    FutureTask<Boolean> upload =
        new FutureTask<>(
            () -> {
              store.put("a", 1L << 40, LARGE);
              return true;
            });
    Thread.ofPlatform().daemon().start(upload);
    mock.firstRequest.await();
    store.close();
    assertThatThrownBy(upload::get).hasCauseInstanceOf(IOException.class);
    assertThatIOException().isThrownBy(() -> store.list("")).withMessage("the store is closed");
  }
}

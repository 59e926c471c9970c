package dev.kvorum.server.identity;

import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.RSAKey;
import dev.kvorum.api.net.HttpProxy;
import dev.kvorum.api.tls.Authorities;
import dev.kvorum.api.tls.PemFiles;
import dev.kvorum.api.tls.TlsFailure;
import dev.kvorum.api.tls.Verifier;
import dev.kvorum.server.config.IdentityFile.KeySource;
import dev.kvorum.server.config.IdentityFile.KeysFile;
import dev.kvorum.server.config.IdentityFile.KeysUrl;
import dev.kvorum.server.tls.ProcessTls;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.jspecify.annotations.Nullable;

/// Reads an issuer's JSON Web Key Set (RFC 7517) from its file or URL. Blocks.
final class KeySets {
  private static final int BYTES_MAX = 1 << 20;
  private static final long FETCH_SECONDS = 5;

  /// RFC 7518, section 3.3.
  private static final int RSA_BITS_MIN = 2_048;

  private KeySets() {}

  /// @return the public keys that are fit for signatures. An issuer may have withdrawn all
  static List<JWK> read(KeySource source) throws IOException {
    byte[] json =
        switch (source) {
          case KeysFile(Path file) -> PemFiles.read(file);
          case KeysUrl url -> fetch(url);
        };
    try {
      return JWKSet.parse(text(json)).toPublicJWKSet().getKeys().stream().filter(KeySets::isFit).toList();
    } catch (ParseException | RuntimeException e) { // the library throws a NullPointerException for some JSON
      throw new IOException("it is not a JSON Web Key Set: " + e.getMessage(), e);
    }
  }

  private static boolean isFit(JWK key) {
    return key instanceof ECKey || (key instanceof RSAKey && key.size() >= RSA_BITS_MIN);
  }

  /// Without the byte order mark and the line end that editors add.
  private static String text(byte[] content) {
    return new String(content, StandardCharsets.UTF_8).replace("\uFEFF", "").strip();
  }

  /// It follows no redirect, which could take the bearer token to another host.
  private static byte[] fetch(KeysUrl source) throws IOException {
    HttpRequest request = request(source);
    ByteArrayOutputStream body = new ByteArrayOutputStream();
    CompletableFuture<Integer> status = new CompletableFuture<>();
    Consumer<Optional<byte[]>> keep =
        piece -> {
          piece.ifPresent(body::writeBytes);
          if (body.size() > BYTES_MAX) {
            status.completeExceptionally(new IOException("the response is larger than 1 MiB"));
          }
        };
    HttpClient client = client(source);
    try {
      client
          .sendAsync(request, HttpResponse.BodyHandlers.ofByteArrayConsumer(keep))
          .handle((head, why) -> why == null ? status.complete(head.statusCode()) : status.completeExceptionally(why));
      if (status.get(FETCH_SECONDS, TimeUnit.SECONDS) != 200) {
        throw new IOException("the response has the status " + status.get());
      }
      return body.toByteArray();
    } catch (ExecutionException e) {
      Throwable why = e.getCause() instanceof CompletionException wrapped ? wrapped.getCause() : e.getCause();
      throw why instanceof ConnectException
          ? new IOException("cannot connect to the host", why)
          : TlsFailure.of(Objects.requireNonNull(why));
    } catch (TimeoutException | InterruptedException e) {
      throw new IOException("no response within " + FETCH_SECONDS + " s", e);
    } finally {
      client.shutdownNow();
    }
  }

  private static HttpRequest request(KeysUrl source) throws IOException {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(source.url()).header("Accept", "application/jwk-set+json, application/json");
    if (source.tokenFile() != null) {
      String token = text(PemFiles.read(source.tokenFile()));
      if (!token.matches("[!-~]+")) { // the JDK's message would quote the token
        throw new IOException(source.tokenFile() + " does not hold one token");
      }
      request.header("Authorization", "Bearer " + token);
    }
    return request.build();
  }

  private static HttpClient client(KeysUrl source) throws IOException {
    HttpClient.Builder client = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
    URI url = source.url();
    if (url.getScheme().equals("https")) {
      client.sslContext(trusting(source.caFile()));
      int port = url.getPort() < 0 ? 443 : url.getPort();
      HttpProxy proxy = HttpProxy.forHttp(System.getenv(), true, url.getHost(), port);
      if (proxy != null) {
        client.proxy(ProxySelector.of(InetSocketAddress.createUnresolved(proxy.host(), proxy.port())));
      }
    }
    return client.build();
  }

  private static SSLContext trusting(@Nullable Path caFile) throws IOException {
    ProcessTls.beforeHandshakes();
    Authorities trusted = caFile == null ? Authorities.ofSystem() : Authorities.of(PemFiles.read(caFile));
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, new TrustManager[] {new Verifier(trusted::checkServer)}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException(e.getMessage(), e);
    }
  }
}

package dev.kvorum.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.server.tls.TestAuthority;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.security.Provider;
import java.security.Security;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import javax.crypto.AEADBadTagException;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NativeCryptographyTest {
  private final Provider provider = new NativeCryptography();
  private final byte[] text = "x".repeat(40_000).getBytes(StandardCharsets.US_ASCII);

  @Test
  void itsHashIsTheJdks() throws Exception {
    assertThat(MessageDigest.getInstance("SHA-256", provider).digest(text))
        .isEqualTo(MessageDigest.getInstance("SHA-256", "SUN").digest(text));
  }

  private byte[] crypt(Provider by, int mode, byte[] input) throws GeneralSecurityException {
    Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding", by);
    cipher.init(mode, new SecretKeySpec(new byte[32], "AES"), new GCMParameterSpec(128, new byte[12]));
    return cipher.doFinal(input);
  }

  @Test
  void itsEncryptionIsTheJdksAndFindsAChange() throws Exception {
    byte[] encrypted = crypt(provider, Cipher.ENCRYPT_MODE, text);
    assertThat(encrypted).isEqualTo(crypt(Security.getProvider("SunJCE"), Cipher.ENCRYPT_MODE, text));
    assertThat(crypt(provider, Cipher.DECRYPT_MODE, encrypted)).isEqualTo(text);
    encrypted[0]++;
    assertThatThrownBy(() -> crypt(provider, Cipher.DECRYPT_MODE, encrypted)).isInstanceOf(AEADBadTagException.class);
  }

  /// As for S3, and for the members of a gRPC proxy.
  @ParameterizedTest
  @ValueSource(strings = {"TLSv1.2", "TLSv1.3"})
  void theJdksTlsWorksWithIt(String version, @TempDir Path directory) throws Exception {
    Security.insertProviderAt(provider, 1);
    try {
      TestAuthority authority = new TestAuthority("authority");
      Path certificate = directory.resolve("cert");
      Path key = directory.resolve("key");
      authority.issue("server", "127.0.0.1").write(certificate, key);
      Identity identity = Identity.of(Files.readAllBytes(certificate), Files.readAllBytes(key));
      SSLContext context = SSLContext.getInstance(version);
      context.init(new KeyManager[] {new ShownIdentity(identity)}, authority.trustManagers(), null);
      assertThat(sendThrough(context)).isEqualTo(text);
    } finally {
      Security.removeProvider(provider.getName());
    }
  }

  private byte[] sendThrough(SSLContext context) throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (ServerSocket listener = context.getServerSocketFactory().createServerSocket(0, 1, loopback);
        Socket client = context.getSocketFactory().createSocket(loopback, listener.getLocalPort());
        Socket server = listener.accept()) {
      FutureTask<byte[]> received = new FutureTask<>(() -> server.getInputStream().readNBytes(text.length));
      Thread.ofPlatform().start(received);
      client.setSoTimeout(20_000);
      client.getOutputStream().write(text);
      return received.get(20, TimeUnit.SECONDS);
    }
  }
}

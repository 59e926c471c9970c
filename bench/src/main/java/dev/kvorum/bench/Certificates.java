package dev.kvorum.bench;

import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.Pem;
import dev.kvorum.api.tls.ShownIdentity;
import dev.kvorum.rig.TrustAll;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/// The files for mutual TLS on loopback, in a temporary directory. Members and clients use one self-signed certificate,
/// with an RSA key of 2,048 bits as kubeadm makes them.
///
/// @param directory has the files that [ServerProcess#useMutualTls] names
/// @param client presents the certificate
record Certificates(Path directory, SSLContext client) {
  private static final String PASSWORD = "password";

  /// The files are deleted when this process exits.
  static Certificates create() throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory("kvorum-bench-");
    directory.toFile().deleteOnExit();
    for (String name : List.of("store", "ca.pem", "cert.pem", "key.pem")) {
      directory.resolve(name).toFile().deleteOnExit();
    }
    try {
      KeyStore store = generate(directory.resolve("store"));
      byte[] certificate = Pem.encode(Pem.CERTIFICATE, store.getCertificate("own").getEncoded());
      byte[] key = Pem.encode("PRIVATE KEY", store.getKey("own", PASSWORD.toCharArray()).getEncoded());
      Files.write(directory.resolve("ca.pem"), certificate);
      Files.write(directory.resolve("cert.pem"), certificate);
      Files.write(directory.resolve("key.pem"), key);
      SSLContext client = SSLContext.getInstance("TLS");
      KeyManager identity = new ShownIdentity(Identity.of(certificate, key));
      client.init(new KeyManager[] {identity}, new TrustManager[] {new TrustAll()}, null);
      return new Certificates(directory, client);
    } catch (GeneralSecurityException e) {
      throw new IOException("cannot create a certificate: " + e.getMessage(), e);
    }
  }

  private static KeyStore generate(Path file) throws IOException, InterruptedException, GeneralSecurityException {
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-genkeypair", "-alias", "own",
                "-keyalg", "RSA", "-keysize", "2048", "-dname", "CN=bench", "-ext", "san=ip:127.0.0.1",
                "-storetype", "PKCS12", "-storepass", PASSWORD, "-keystore", file.toString())
            .redirectErrorStream(true)
            .start();
    String output = keytool.inputReader().readAllAsString();
    if (keytool.waitFor() != 0) {
      throw new IOException("keytool failed: " + output);
    }
    return KeyStore.getInstance(file.toFile(), PASSWORD.toCharArray());
  }
}

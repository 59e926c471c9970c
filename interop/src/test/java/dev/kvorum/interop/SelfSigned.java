package dev.kvorum.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;

/// The PEM files of a self-signed certificate for 127.0.0.1.
public record SelfSigned(Path certificate, Path privateKey) {
  private static final String PASSWORD = "password";

  public static SelfSigned create(Path directory) throws Exception {
    return create(directory, 0);
  }

  /// The certificate is valid for 90 days, of which `ageDays` have passed.
  public static SelfSigned create(Path directory, int ageDays) throws Exception {
    Path store = directory.resolve("store");
    Process keytool =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-genkeypair", "-alias", "own",
                "-keyalg", "EC", "-groupname", "secp256r1", "-dname", "CN=own", "-ext", "san=ip:127.0.0.1",
                "-storetype", "PKCS12", "-storepass", PASSWORD, "-keystore", store.toString(),
                "-startdate", "-" + ageDays + "d")
            .redirectErrorStream(true)
            .start();
    String output = keytool.inputReader().readAllAsString();
    assertThat(keytool.waitFor()).as(output).isZero();
    KeyStore own = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
    SelfSigned files = new SelfSigned(directory.resolve("cert.pem"), directory.resolve("key.pem"));
    write(files.certificate(), "CERTIFICATE", own.getCertificate("own").getEncoded());
    write(files.privateKey(), "PRIVATE KEY", own.getKey("own", PASSWORD.toCharArray()).getEncoded());
    return files;
  }

  private static void write(Path file, String label, byte[] der) throws IOException {
    String text = Base64.getMimeEncoder().encodeToString(der);
    Files.writeString(file, "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n");
  }
}

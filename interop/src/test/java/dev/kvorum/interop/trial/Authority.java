package dev.kvorum.interop.trial;

import dev.kvorum.api.tls.Pem;
import dev.kvorum.rig.Commands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// A certificate authority that issues one certificate for all members, and renews it in the same files.
final class Authority {
  private static final String PASSWORD = "password";

  private final Path directory;
  private final String alternativeNames;
  private int issued;

  /// Creates the authority and the first certificate.
  Authority(Path directory, List<String> addresses) {
    this.directory = directory;
    this.alternativeNames = addresses.stream().map(address -> "ip:" + address).collect(Collectors.joining(","));
    generate("ca", "-ext", "bc:c");
    write(caFile(), "CERTIFICATE", encoded("ca", false));
    var _ = renew();
  }

  Path caFile() {
    return directory.resolve("ca.pem");
  }

  /// TLS for clients, and mutual TLS for peers.
  List<String> flags() {
    return List.of(
        "--cert-file=" + certificateFile(),
        "--key-file=" + keyFile(),
        "--peer-cert-file=" + certificateFile(),
        "--peer-key-file=" + keyFile(),
        "--peer-trusted-ca-file=" + caFile(),
        "--peer-client-cert-auth");
  }

  private Path certificateFile() {
    return directory.resolve("member.pem");
  }

  private Path keyFile() {
    return directory.resolve("member.key");
  }

  /// Replaces the key and the certificate.
  ///
  /// @return the new certificate, in DER
  byte[] renew() {
    String name = "member-" + ++issued;
    generate(name, "-signer", "ca", "-ext", "san=" + alternativeNames);
    byte[] certificate = encoded(name, false);
    write(keyFile(), "PRIVATE KEY", encoded(name, true));
    write(certificateFile(), "CERTIFICATE", certificate);
    return certificate;
  }

  private void generate(String name, String... options) {
    List<String> words =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "keytool").toString(), "-genkeypair", "-alias", name,
                "-keyalg", "EC", "-groupname", "secp256r1", "-dname", "CN=" + name, "-storetype", "PKCS12",
                "-storepass", PASSWORD, "-keystore", directory.resolve("keys").toString()));
    words.addAll(List.of(options));
    Commands.run(words);
  }

  private byte[] encoded(String name, boolean isKey) {
    try {
      KeyStore keys = KeyStore.getInstance(directory.resolve("keys").toFile(), PASSWORD.toCharArray());
      return isKey ? keys.getKey(name, PASSWORD.toCharArray()).getEncoded() : keys.getCertificate(name).getEncoded();
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("keytool has not stored " + name, e);
    }
  }

  private static void write(Path file, String label, byte[] der) {
    try {
      Path next = Files.write(file.resolveSibling("next"), Pem.encode(label, der));
      Files.move(next, file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

package dev.kvorum.rig;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;

/// One certificate for members and clients, its key and its authority, as PEM files in a directory. The JDK's `keytool`
/// creates them, or a Go client of a benchmark writes them.
public record TlsFiles(Path directory) {
  private static final String PASSWORD = "password";
  private static final String AUTHORITY = "ca";
  private static final String OWN = "own";

  /// A certificate for 127.0.0.1 that is its own authority. It is valid for 90 days.
  ///
  /// @param options of `keytool`, such as `-startdate -80d` or `-keyalg RSA`
  public static TlsFiles selfSigned(Path directory, String... options) {
    TlsFiles files = new TlsFiles(directory);
    files.generate(OWN, Stream.concat(Stream.of("-ext", "san=ip:127.0.0.1"), Stream.of(options)).toList());
    files.write(files.authority(), "CERTIFICATE", files.publish(OWN));
    return files;
  }

  /// Only the authority. Call [#issue] next.
  public static TlsFiles withAuthority(Path directory) {
    TlsFiles files = new TlsFiles(directory);
    files.generate(AUTHORITY, List.of("-ext", "bc:c"));
    files.write(files.authority(), "CERTIFICATE", files.read(store -> store.getCertificate(AUTHORITY).getEncoded()));
    return files;
  }

  /// Replaces the key and the certificate.
  ///
  /// @return the new certificate, in DER
  public byte[] issue(List<String> addresses) {
    String name = "member-" + read(KeyStore::size);
    generate(name, List.of("-signer", AUTHORITY, "-ext", "san=ip:" + String.join(",ip:", addresses)));
    return publish(name);
  }

  public Path authority() {
    return directory.resolve("ca.pem");
  }

  public Path certificate() {
    return directory.resolve("cert.pem");
  }

  public Path privateKey() {
    return directory.resolve("key.pem");
  }

  /// The flags with which a member shows the certificate.
  ///
  /// @param prefix `--` for the client port, or `--peer-`
  public List<String> flags(String prefix) {
    return List.of(prefix + "cert-file=" + certificate(), prefix + "key-file=" + privateKey());
  }

  /// The same, and the member requires a certificate of the authority.
  public List<String> mutualFlags(String prefix) {
    Stream<String> trust = Stream.of(prefix + "client-cert-auth", prefix + "trusted-ca-file=" + authority());
    return Stream.concat(flags(prefix).stream(), trust).toList();
  }

  /// For a client in this JVM that presents the certificate of [#selfSigned].
  public KeyManager[] keyManagers() {
    return read(
        store -> {
          KeyManagerFactory factory = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
          factory.init(store, PASSWORD.toCharArray());
          return factory.getKeyManagers();
        });
  }

  private Path store() {
    return directory.resolve("keys.p12");
  }

  private void generate(String name, List<String> options) {
    List<String> words = new ArrayList<>(List.of(Commands.jdkProgram("keytool"), "-J-XX:TieredStopAtLevel=1"));
    words.addAll(List.of("-genkeypair", "-alias", name, "-dname", "CN=" + name));
    words.addAll(List.of("-storetype", "PKCS12", "-storepass", PASSWORD, "-keystore", store().toString()));
    words.addAll(options.contains("-keyalg") ? List.of() : List.of("-keyalg", "EC", "-groupname", "secp256r1"));
    words.addAll(options);
    Commands.run(words);
  }

  private byte[] publish(String name) {
    byte[] der = read(store -> store.getCertificate(name).getEncoded());
    write(privateKey(), "PRIVATE KEY", read(store -> store.getKey(name, PASSWORD.toCharArray()).getEncoded()));
    write(certificate(), "CERTIFICATE", der);
    return der;
  }

  private interface Reader<T> {
    T read(KeyStore store) throws GeneralSecurityException;
  }

  private <T> T read(Reader<T> reader) {
    try {
      return reader.read(KeyStore.getInstance(store().toFile(), PASSWORD.toCharArray()));
    } catch (IOException | GeneralSecurityException e) {
      throw new IllegalStateException("cannot read " + store(), e);
    }
  }

  /// A running member may read the file at any time.
  private void write(Path file, String label, byte[] der) {
    String text = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(der);
    String pem = "-----BEGIN " + label + "-----\n" + text + "\n-----END " + label + "-----\n";
    try {
      Files.move(Files.writeString(directory.resolve("next.pem"), pem), file, StandardCopyOption.ATOMIC_MOVE);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}

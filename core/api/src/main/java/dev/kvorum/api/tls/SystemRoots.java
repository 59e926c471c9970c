package dev.kvorum.api.tls;

import java.io.File;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/// Finds the root certificates of this machine where Go finds them: in one bundle, and in all files of some
/// directories. `SSL_CERT_FILE` replaces the bundle, and `SSL_CERT_DIR` replaces the directories.
///
/// Files and blocks that cannot be read are skipped.
final class SystemRoots {
  /// The bundles of Linux distributions. The first that exists is used.
  private static final List<String> BUNDLES =
      List.of(
          "/etc/ssl/certs/ca-certificates.crt",
          "/etc/pki/tls/certs/ca-bundle.crt",
          "/etc/ssl/ca-bundle.pem",
          "/etc/pki/tls/cacert.pem",
          "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem",
          "/etc/ssl/cert.pem");

  private static final String DIRECTORIES = "/etc/ssl/certs:/etc/pki/tls/certs";

  private SystemRoots() {}

  /// @return certificates in DER. On a machine without these files and variables, those of the JDK's trust store
  static List<byte[]> read(Map<String, String> variables) throws IOException {
    String bundle = variables.getOrDefault("SSL_CERT_FILE", "");
    String directories = variables.getOrDefault("SSL_CERT_DIR", "");
    boolean isUnix = File.separatorChar == '/'; // on Windows, any user may create `\etc`
    List<byte[]> roots = new ArrayList<>();
    for (String file : bundle.isEmpty() && isUnix ? BUNDLES : List.of(bundle)) {
      if (addFile(Path.of(file), roots)) {
        break;
      }
    }
    String searched = directories.isEmpty() && isUnix ? DIRECTORIES : directories;
    for (String directory : searched.split(File.pathSeparator, -1)) {
      if (!directory.isEmpty()) {
        addDirectory(directory, roots);
      }
    }
    return roots.isEmpty() && bundle.isEmpty() && directories.isEmpty() ? ofTheJdk() : roots;
  }

  private static void addDirectory(String directory, List<byte[]> roots) {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(Path.of(directory))) {
      for (Path file : files) {
        // the links that `openssl rehash` makes lead to other files of the same directory
        boolean duplicate = Files.isSymbolicLink(file) && Files.readSymbolicLink(file).getParent() == null;
        if (!duplicate && Files.isRegularFile(file)) {
          addFile(file, roots);
        }
      }
    } catch (IOException | DirectoryIteratorException | InvalidPathException e) {
      return; // most machines have only one of the directories
    }
  }

  private static boolean addFile(Path file, List<byte[]> roots) {
    try {
      for (Pem block : Pem.blocksOf(PemFiles.read(file))) {
        if (block.label().equals(Pem.CERTIFICATE)) {
          roots.add(block.content());
        }
      }
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  private static List<byte[]> ofTheJdk() throws IOException {
    try {
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init((KeyStore) null);
      List<byte[]> roots = new ArrayList<>();
      for (X509Certificate root : ((X509TrustManager) factory.getTrustManagers()[0]).getAcceptedIssuers()) {
        roots.add(root.getEncoded());
      }
      return roots;
    } catch (GeneralSecurityException e) {
      throw new IOException("x509: " + e.getMessage(), e);
    }
  }
}

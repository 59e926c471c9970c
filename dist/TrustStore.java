import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.HexFormat;

/// Writes a Java trust store of the certificates in a PEM file: `java TrustStore.java PEM SHA256 STORE`. It refuses a
/// file with another checksum. The same file always gives the same bytes.
final class TrustStore {
  private TrustStore() {}

  public static void main(String[] arguments) throws IOException, GeneralSecurityException {
    byte[] pem = Files.readAllBytes(Path.of(arguments[0]));
    if (!sha256(pem).equals(arguments[1])) {
      System.err.println("[ERROR] " + arguments[0] + " has the SHA-256 " + sha256(pem) + ", not " + arguments[1]);
      System.exit(1);
    }
    // Without a password, the store has no random salt, and opens with any password.
    System.setProperty("keystore.pkcs12.certProtectionAlgorithm", "NONE");
    System.setProperty("keystore.pkcs12.macAlgorithm", "NONE");
    KeyStore store = KeyStore.getInstance("PKCS12");
    store.load(null, null);
    CertificateFactory parser = CertificateFactory.getInstance("X.509");
    for (Certificate root : parser.generateCertificates(new ByteArrayInputStream(pem))) {
      store.setCertificateEntry(sha256(root.getEncoded()), root);
    }
    try (OutputStream file = Files.newOutputStream(Path.of(arguments[2]))) {
      store.store(file, null);
    }
  }

  private static String sha256(byte[] bytes) throws GeneralSecurityException {
    return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(bytes));
  }
}

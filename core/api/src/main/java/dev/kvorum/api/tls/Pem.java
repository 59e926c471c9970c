package dev.kvorum.api.tls;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Iterator;
import java.util.List;

/// A block of a PEM file: `-----BEGIN label-----`, base64, `-----END label-----`.
///
/// @param encrypted protected by a password, by the headers that older tools write
public record Pem(String label, boolean encrypted, byte[] content) {
  public static final String CERTIFICATE = "CERTIFICATE";

  private static final String BEGIN = "-----BEGIN ";
  private static final String DASHES = "-----";
  private static final String BYTE_ORDER_MARK = new String(new char[] {0xef, 0xbb, 0xbf});

  /// The intact blocks of a file. As in Go, damaged blocks and other text are ignored.
  ///
  /// @throws IOException when the file has only damaged or incomplete blocks, for example while it is being written
  public static List<Pem> blocksOf(byte[] file) throws IOException {
    return blocksOf(file, true);
  }

  /// @throws IOException when any block is damaged or incomplete
  public static List<Pem> allBlocksOf(byte[] file) throws IOException {
    return blocksOf(file, false);
  }

  private static List<Pem> blocksOf(byte[] file, boolean skipsDamage) throws IOException {
    String text = new String(file, StandardCharsets.ISO_8859_1).replace('\r', '\n');
    if (text.startsWith(BYTE_ORDER_MARK)) {
      text = text.substring(BYTE_ORDER_MARK.length());
    }
    List<Pem> blocks = new ArrayList<>();
    IOException damage = null;
    for (int from = 0, to; from < text.length(); from = to) {
      int next = text.indexOf("\n" + BEGIN, from);
      to = next < 0 ? text.length() : next + 1;
      Iterator<String> lines = text.substring(from, to).lines().map(String::stripTrailing).iterator();
      String line = lines.next();
      if (line.startsWith(BEGIN) && line.endsWith(DASHES) && line.length() > BEGIN.length() + DASHES.length()) {
        try {
          blocks.add(block(line.substring(BEGIN.length(), line.length() - DASHES.length()), lines));
        } catch (IOException e) {
          damage = e;
        }
      }
    }
    if (damage != null && (blocks.isEmpty() || !skipsDamage)) {
      throw damage;
    }
    return blocks;
  }

  private static Pem block(String label, Iterator<String> lines) throws IOException {
    StringBuilder base64 = new StringBuilder();
    boolean encrypted = false;
    while (lines.hasNext()) {
      String line = lines.next();
      if (line.equals("-----END " + label + DASHES)) {
        return new Pem(label, encrypted, decode(label, base64.toString()));
      }
      if (line.contains(":")) {
        encrypted |= line.startsWith("Proc-Type:") && line.endsWith("ENCRYPTED");
      } else {
        base64.append(line.strip());
      }
    }
    throw new IOException("the PEM block " + label + " has no end");
  }

  private static byte[] decode(String label, String base64) throws IOException {
    try {
      return Base64.getDecoder().decode(base64);
    } catch (IllegalArgumentException e) {
      throw new IOException("the PEM block " + label + " is damaged", e);
    }
  }

  public static byte[] encode(String label, byte[] content) {
    String base64 = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
    String text = BEGIN + label + DASHES + "\n" + base64 + "\n-----END " + label + DASHES + "\n";
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /// The certificates among `blocks`, in their order.
  public static List<X509Certificate> certificates(List<Pem> blocks) throws IOException {
    List<X509Certificate> certificates = new ArrayList<>();
    for (Pem block : blocks) {
      if (block.label.equals(CERTIFICATE)) {
        certificates.add(block.certificate());
      }
    }
    return certificates;
  }

  private X509Certificate certificate() throws IOException {
    try {
      return CertificateParser.parse(content);
    } catch (CertificateException e) {
      throw new IOException("x509: malformed certificate", e);
    }
  }
}

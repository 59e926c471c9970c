package dev.kvorum.api.tls;

import dev.kvorum.api.net.Addresses;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The hosts for which a certificate is valid: its subject alternative names. The common name is ignored, as in Go.
///
/// @param addresses as the JDK writes them
/// @param hosts may begin with `*.`
public record SubjectNames(List<String> addresses, List<String> hosts) {
  private static final Pattern LABEL = Pattern.compile("[a-z0-9_][a-z0-9_-]*");
  private static final byte[] COMMON_NAME = Der.oid("2.5.4.3").content();

  public static SubjectNames of(X509Certificate certificate) {
    List<String> addresses = new ArrayList<>();
    List<String> hosts = new ArrayList<>();
    try {
      CertificateFields fields = CertificateFields.of(CertificateFields.encodingOf(certificate));
      for (Der name : fields.entries(CertificateFields.ALTERNATIVE_NAMES)) {
        switch (name.tag()) {
          case CertificateFields.DNS -> hosts.add(new String(name.content(), StandardCharsets.US_ASCII));
          case CertificateFields.IP -> addresses.add(InetAddress.getByAddress(name.content()).getHostAddress());
          default -> {} // mail addresses and the like
        }
      }
    } catch (IOException e) {
      return new SubjectNames(List.of(), List.of()); // verification refuses such a certificate
    }
    return new SubjectNames(List.copyOf(addresses), List.copyOf(hosts));
  }

  /// The last common name of the subject, null when it has none.
  public static @Nullable String commonName(X509Certificate certificate) {
    String found = null;
    try {
      for (Der set : Der.parse(certificate.getSubjectX500Principal().getEncoded()).parts()) {
        for (Der attribute : set.parts()) {
          if (Arrays.equals(attribute.part(0).content(), COMMON_NAME)) {
            found = NameText.of(attribute.part(1));
          }
        }
      }
    } catch (IOException | IllegalStateException e) { // see ChainLink#of
      return null; // verification refuses such a certificate
    }
    return found == null || found.isEmpty() ? null : found;
  }

  /// The alternative names that are URIs.
  public static List<String> uris(X509Certificate certificate) {
    try {
      CertificateFields fields = CertificateFields.of(CertificateFields.encodingOf(certificate));
      return fields.entries(CertificateFields.ALTERNATIVE_NAMES).stream()
          .filter(name -> name.tag() == CertificateFields.URI)
          .map(name -> new String(name.content(), StandardCharsets.US_ASCII))
          .toList();
    } catch (IOException e) {
      return List.of(); // verification refuses such a certificate
    }
  }

  public boolean isEmpty() {
    return addresses.isEmpty() && hosts.isEmpty();
  }

  /// @throws CertificateException in Go's words when they do not cover `host`, a name or an address
  public void check(String host) throws CertificateException {
    if (!cover(host)) {
      throw new CertificateException("x509: " + complaint(host));
    }
  }

  public boolean cover(String host) {
    return isAddress(host)
        ? addresses.stream().anyMatch(name -> isSame(name, host))
        : hosts.stream().anyMatch(name -> matches(name, host));
  }

  private String complaint(String host) {
    boolean isAddress = isAddress(host);
    List<String> names = isAddress ? addresses : hosts;
    if (!names.isEmpty()) {
      return "certificate is valid for " + String.join(", ", names) + ", not " + host;
    }
    return isAddress
        ? "cannot validate certificate for " + host + " because it doesn't contain any IP SANs"
        : "certificate is not valid for any names, but wanted to match " + host;
  }

  /// Whether `host` needs no looking up.
  public static boolean isAddress(String host) {
    return Addresses.parse(host) != null;
  }

  private static boolean isSame(String name, String address) {
    InetAddress named = Addresses.parse(name);
    return named != null && named.equals(Addresses.parse(address));
  }

  /// A star stands for one whole label, the first. The host may end with a dot. Names that are not valid host names
  /// match only if they are equal.
  private static boolean matches(String name, String host) {
    String pattern = lowerCase(name);
    String wanted = lowerCase(host);
    String relative = wanted.endsWith(".") ? wanted.substring(0, wanted.length() - 1) : wanted;
    boolean wildcard = pattern.startsWith("*.");
    if (!isHostName(relative) || !isHostName(wildcard ? pattern.substring(2) : pattern)) {
      return !relative.isEmpty() && pattern.equals(wanted);
    }
    int dot = relative.indexOf('.');
    return wildcard ? dot >= 0 && relative.substring(dot).equals(pattern.substring(1)) : relative.equals(pattern);
  }

  private static boolean isHostName(String name) {
    return Arrays.stream(name.split("\\.", -1)).allMatch(label -> LABEL.matcher(label).matches());
  }

  /// Only ASCII letters: Unicode maps some other letters to ASCII.
  private static String lowerCase(String name) {
    char[] letters = name.toCharArray();
    for (int i = 0; i < letters.length; i++) {
      letters[i] = letters[i] < 0x80 ? Character.toLowerCase(letters[i]) : letters[i];
    }
    return new String(letters);
  }
}

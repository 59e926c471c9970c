package dev.kvorum.api.tls;

import static dev.kvorum.api.tls.CertificateFields.DNS;
import static dev.kvorum.api.tls.CertificateFields.EMAIL;
import static dev.kvorum.api.tls.CertificateFields.IP;
import static dev.kvorum.api.tls.CertificateFields.URI;

import dev.kvorum.api.net.Addresses;
import java.io.IOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The names for which a CA may issue certificates (RFC 5280, section 4.2.1.10), read as Go reads them.
///
/// The constraints apply only to subject alternative names. The JDK also applies them to the common name, which in etcd
/// is the name of a user.
///
/// @param permitted each a `GeneralName`. A kind of name without an entry is not restricted
record NameConstraints(List<Der> permitted, List<Der> excluded) {
  private static final int PERMITTED = 0xa0;
  private static final int EXCLUDED = 0xa1;
  private static final String INVALID = "invalid NameConstraints extension";

  private static final Pattern URI_HOST =
      Pattern.compile("[A-Za-z][A-Za-z0-9+.-]*://(?:[^/?#]*@)?([^/?#:@%\\[\\\\]+)(?::[0-9]*)?(?:[/?#].*)?");

  /// Without the quoted forms, which have more than one spelling.
  private static final Pattern MAILBOX =
      Pattern.compile("(?!\\.|[^@]*\\.[.@])[A-Za-z0-9!#$%&'*+/=?^_`{|}~.-]+@([^@]+)");

  /// The first 12 bytes of an IPv4 address that is written as an IPv6 address.
  private static final String MAPPED = "\0".repeat(10) + "ÿÿ";

  /// @return null if the certificate has no constraints
  /// @throws IOException if the constraints are malformed
  static @Nullable NameConstraints of(CertificateFields authority) throws IOException {
    if (!authority.extensions().containsKey(CertificateFields.NAME_CONSTRAINTS)) {
      return null;
    }
    List<Der> permitted = new ArrayList<>();
    List<Der> excluded = new ArrayList<>();
    int previous = PERMITTED - 1;
    for (Der subtrees : authority.entries(CertificateFields.NAME_CONSTRAINTS)) {
      CertificateSyntax.require(subtrees.tag() > previous && subtrees.tag() <= EXCLUDED, INVALID);
      previous = subtrees.tag();
      for (Der subtree : subtrees.parts()) {
        Der base = subtree.tagged(Der.SEQUENCE).part(0);
        CertificateSyntax.require(isWellFormed(base), INVALID);
        (subtrees.tag() == PERMITTED ? permitted : excluded).add(base);
      }
    }
    if (permitted.isEmpty() && excluded.isEmpty()) {
      throw new IOException("empty name constraints extension");
    }
    return new NameConstraints(permitted, excluded);
  }

  private static boolean isWellFormed(Der constraint) {
    String text = constraint.latin1();
    if (constraint.tag() == IP) {
      int size = text.length() / 2;
      return (text.length() == 8 || text.length() == 32) && isPrefix(new BigInteger(constraint.content(), size, size));
    }
    if (constraint.tag() == EMAIL && text.contains("@")) {
      return domainOf(constraint) != null;
    }
    if (constraint.tag() == URI && Addresses.parse(text) != null) {
      return false;
    }
    return !isKnown(constraint) || text.isEmpty() || isDomain(text.startsWith(".") ? text.substring(1) : text);
  }

  /// Whether all ones come before all zeros. As a signed number, such a mask is 0 or a negative power of two.
  private static boolean isPrefix(BigInteger mask) {
    return mask.signum() == 0 || mask.signum() < 0 && mask.negate().bitCount() == 1;
  }

  int size() {
    return permitted.size() + excluded.size();
  }

  /// Whether Go reads this kind of name.
  static boolean isKnown(Der name) {
    return name.tag() == DNS || name.tag() == IP || name.tag() == EMAIL || name.tag() == URI;
  }

  boolean areAllKnown() {
    return permitted.stream().allMatch(NameConstraints::isKnown)
        && excluded.stream().allMatch(NameConstraints::isKnown);
  }

  /// @param name an alternative name of a certificate below the CA
  /// @return why the name is not allowed, in Go's words; null if it is allowed
  @Nullable String objection(Der name) throws IOException {
    if (!isKnown(name)) {
      return null;
    }
    String domain = name.tag() == IP ? "" : domainOf(name);
    if (domain == null) {
      return describe(name) + " cannot be matched against constraints";
    }
    List<Der> allowed = permitted.stream().filter(constraint -> constraint.tag() == name.tag()).toList();
    if (!allowed.isEmpty() && allowed.stream().noneMatch(constraint -> matches(constraint, name, domain, false))) {
      return describe(name) + " is not permitted by any constraint";
    }
    for (Der constraint : excluded) {
      if (constraint.tag() == name.tag() && matches(constraint, name, domain, true)) {
        String quoted = name.tag() == IP ? "" : " " + quote(constraint.latin1());
        return describe(name) + " is excluded by constraint" + quoted;
      }
    }
    return null;
  }

  /// @return in lower case; null if the name has no valid domain
  private static @Nullable String domainOf(Der name) {
    String domain = name.latin1();
    if (name.tag() != DNS) {
      Matcher parts = (name.tag() == URI ? URI_HOST : MAILBOX).matcher(domain);
      if (!parts.matches() || name.tag() == URI && Addresses.parse(parts.group(1)) != null) {
        return null;
      }
      domain = parts.group(1);
    }
    return isDomain(domain) ? domain.toLowerCase(Locale.ROOT) : null;
  }

  private static boolean isDomain(String text) {
    return text.chars().allMatch(character -> character > ' ' && character <= '~')
        && !("." + text + ".").contains("..");
  }

  /// @param excludes a wildcard is excluded if any name that it stands for is excluded
  private static boolean matches(Der constraint, Der name, String domain, boolean excludes) {
    if (name.tag() == IP) { // in Go, a range of IPv6 does not permit a mapped IPv4 address
      return contains(constraint.content(), name.content())
          && (excludes || name.latin1().startsWith(MAPPED) == constraint.latin1().startsWith(MAPPED));
    }
    String base = constraint.latin1().toLowerCase(Locale.ROOT);
    int at = base.indexOf('@');
    if (name.tag() == EMAIL && at >= 0) { // the local part is case-sensitive
      return name.latin1().regionMatches(0, constraint.latin1(), 0, at + 1)
          && domain.equals(base.substring(at + 1));
    }
    if (excludes && domain.startsWith("*") && !parent(base).isEmpty() && parent(base).equals(parent(domain))) {
      return true;
    }
    return base.isEmpty() || domain.equals(base) || domain.endsWith(base.startsWith(".") ? base : "." + base);
  }

  private static String parent(String domain) {
    return domain.contains(".") ? domain.substring(domain.indexOf('.')) : "";
  }

  /// @param range an address, followed by a mask
  private static boolean contains(byte[] range, byte[] address) {
    boolean same = range.length == 2 * address.length;
    for (int i = 0; same && i < address.length; i++) {
      same = ((range[i] ^ address[i]) & range[address.length + i]) == 0;
    }
    return same;
  }

  private static String describe(Der name) throws IOException {
    return switch (name.tag()) {
      case IP -> "IP address " + quote(InetAddress.getByAddress(name.content()).getHostAddress());
      case DNS -> "DNS name " + quote(name.latin1());
      case URI -> "URI " + quote(name.latin1());
      default -> "email address " + quote(name.latin1());
    };
  }

  private static String quote(String text) {
    return '"' + text + '"';
  }
}

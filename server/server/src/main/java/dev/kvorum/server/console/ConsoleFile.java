package dev.kvorum.server.console;

import dev.kvorum.env.Digests;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A file of the console, with the values of its headers.
///
/// @param policy the content security policy
record ConsoleFile(String contentType, byte[] content, String etag, String policy) {
  /// The policy of every response that is not a page.
  static final String NOTHING_ALLOWED =
      "default-src 'none'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

  private static final String PAGE_POLICY =
      NOTHING_ALLOWED
          + "; connect-src 'self'; img-src 'self'; font-src 'self'; style-src 'self'"
          + "; require-trusted-types-for 'script'; trusted-types 'none'; script-src 'self'";

  private static final Pattern IMPORT_MAP = Pattern.compile("(?s)<script type=\"importmap\">(.*?)</script>");

  static ConsoleFile of(String contentType, byte[] content) {
    String policy = contentType.startsWith("text/html") ? pagePolicy(content) : NOTHING_ALLOWED;
    return new ConsoleFile(contentType, content, '"' + sha256(content) + '"', policy);
  }

  /// Browsers accept only inline import maps, so the policy allows this one by its hash.
  private static String pagePolicy(byte[] page) {
    // a browser normalizes the line ends before it computes the hash
    Matcher importMap = IMPORT_MAP.matcher(new String(page, StandardCharsets.UTF_8).replace("\r\n", "\n"));
    return importMap.find()
        ? PAGE_POLICY + " 'sha256-" + sha256(importMap.group(1).getBytes(StandardCharsets.UTF_8)) + "'"
        : PAGE_POLICY;
  }

  private static String sha256(byte[] bytes) {
    return Base64.getEncoder().encodeToString(Digests.sha256().digest(bytes));
  }
}

package dev.kvorum.env.store;

import dev.kvorum.env.NativeText;
import dev.kvorum.env.Platform;
import java.io.ByteArrayOutputStream;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.InvalidPathException;
import java.text.ParseException;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Parses a [StoreUrl]. No error quotes the URL, because a wrong URL can hold a secret in any part.
final class StoreUrlSyntax {
  private static final Pattern URL =
      Pattern.compile("(?is)(?<scheme>file|s3):(?://(?<host>[^/?]*)|(?=/))(?<path>[^?]*)(?:\\?(?<query>.*))?");

  private static final String CREDENTIALS_HINT = "credentials belong in AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY";

  private StoreUrlSyntax() {}

  static StoreUrl parse(String text) throws ParseException {
    Matcher url = URL.matcher(text);
    String hint = text.contains("://") ? "" : "; for a directory, write file:// before its absolute path";
    require(url.matches(), "a backup URL must begin with file:/// or s3://" + hint);
    require(!text.contains("#"), "a backup URL has no fragment; write # as %23");
    String host = url.group("host") == null ? "" : url.group("host");
    String query = url.group("query");
    if (url.group("scheme").equalsIgnoreCase("file")) {
      require(query == null, "a file URL has no parameters; write ? as %3F");
      return directory(host, unescape(url.group("path")));
    }
    require(!text.contains("@"), "an S3 URL must not contain @: " + CREDENTIALS_HINT + "; in a prefix, write %40");
    return bucket(host, unescape(url.group("path")), parameters(query == null ? "" : query));
  }

  private static StoreUrl directory(String host, String path) throws ParseException {
    require(
        (host.isEmpty() || host.equalsIgnoreCase("localhost")) && !path.isEmpty(),
        "a file URL needs three slashes and an absolute path, as in file:///var/backups/etcd");
    boolean hasDrive = Platform.IS_WINDOWS && path.matches("(?s)/\\p{Alpha}:.*"); // file:///C:/backups
    try {
      return new StoreUrl.Directory(NativeText.path(hasDrive ? path.substring(1) : path));
    } catch (InvalidPathException e) {
      throw new ParseException("a file URL has a character that this system does not allow in a path", 0);
    }
  }

  private static StoreUrl bucket(String name, String path, Map<String, String> parameters) throws ParseException {
    require(
        name.matches("[A-Za-z0-9][\\w.-]{0,254}"),
        "an S3 URL begins with the name of a bucket, as in s3://bucket/prefix?endpoint=https://host:9000");
    String directory = path.endsWith("/") ? path : path + "/";
    require(!Pattern.compile("/\\.{0,2}/").matcher(directory).find(), "an S3 prefix must not contain //, /./ or /../");
    require(NativeText.printable(path).equals(path), "an S3 prefix must be UTF-8");
    String endpoint = parameters.remove("endpoint");
    String region = parameters.remove("region");
    String pathStyle = parameters.remove("path-style");
    require(
        parameters.isEmpty(),
        "unknown parameter: an S3 URL takes only endpoint, region and path-style; " + CREDENTIALS_HINT);
    require(region == null || region.matches("[\\w-]+"), "region must be a name such as eu-west-1");
    require(pathStyle == null || pathStyle.matches("true|false"), "path-style must be true or false");
    return new StoreUrl.Bucket(
        name,
        directory.substring(1),
        endpoint == null ? null : endpoint("endpoint", endpoint),
        region,
        pathStyle == null ? null : Boolean.valueOf(pathStyle));
  }

  private static Map<String, String> parameters(String query) throws ParseException {
    Map<String, String> parameters = new TreeMap<>();
    for (String parameter : query.split("&", -1)) {
      if (!parameter.isEmpty()) {
        String[] pair = parameter.split("=", 2);
        String value = pair.length == 2 ? unescape(pair[1]) : "";
        require(parameters.put(pair[0], value) == null, "an S3 URL must not repeat a parameter");
      }
    }
    return parameters;
  }

  static URI endpoint(String source, String text) throws ParseException {
    String rule = source + " must be an http:// or https:// URL with a valid host and without credentials or query";
    try {
      URI url = new URI(text);
      require(text.matches("https?://[^@?#]+") && url.getHost() != null && url.getPort() <= 65_535, rule);
      return url;
    } catch (URISyntaxException e) {
      throw new ParseException(rule, 0);
    }
  }

  static String escape(String text) {
    return text.replace("%", "%25").replace("?", "%3F").replace("#", "%23").replace(" ", "%20");
  }

  private static String unescape(String text) throws ParseException {
    String[] pieces = text.split("%", -1);
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    bytes.writeBytes(NativeText.encode(pieces[0]));
    for (int i = 1; i < pieces.length; i++) {
      require(pieces[i].matches("(?s)\\p{XDigit}{2}.*"), "a backup URL has an invalid escape; write % as %25");
      bytes.write(HexFormat.fromHexDigits(pieces[i], 0, 2));
      bytes.writeBytes(NativeText.encode(pieces[i].substring(2)));
    }
    String decoded = NativeText.decode(bytes.toByteArray());
    require(decoded.chars().noneMatch(Character::isISOControl), "a backup URL must not contain control characters");
    return decoded;
  }

  private static void require(boolean condition, String rule) throws ParseException {
    if (!condition) {
      throw new ParseException(rule, 0);
    }
  }
}

package dev.kvorum.server.http;

import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.QueryStringDecoder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/// A request as the routes see it.
///
/// @param redirect where the request should have gone instead; null when its path is in order
/// @param home the connection's loop
public record HttpQuery(
    String method,
    String path,
    Map<String, List<String>> parameters,
    HttpHeaders headers,
    @Nullable String redirect,
    Executor home) {
  /// A request target can be a megabyte long. Parsing all of it would block the connection's loop, including Raft
  /// traffic, for half a second. Real requests stay below these limits.
  private static final int PARAMETERS_MAX = 1_000;

  private static final int CLEANED_LENGTH_MAX = 16 * 1024;

  /// @param request one that [#namesPath]
  static HttpQuery of(HttpRequest request, Executor home) {
    String target = withoutHost(request.uri());
    String path = pathOf(target);
    String query = path.length() == target.length() ? "" : target.substring(path.length() + 1);
    String clean = path.length() > CLEANED_LENGTH_MAX ? path : clean(path);
    boolean astray = !clean.equals(path) && !isPathless(request.method());
    return new HttpQuery(
        request.method().name(),
        QueryStringDecoder.decodeComponent(path.replace("+", "%2B")),
        query.isEmpty() ? Map.of() : parameters(query),
        request.headers(),
        astray ? clean + target.substring(path.length()) : null,
        home);
  }

  /// Whether `request` has the target that its method requires.
  static boolean namesPath(HttpRequest request) {
    String path = pathOf(withoutHost(request.uri()));
    try {
      QueryStringDecoder.decodeComponent(path);
    } catch (IllegalArgumentException malformed) {
      return false;
    }
    return path.startsWith("/") || path.isEmpty() || isPathless(request.method());
  }

  private static String pathOf(String target) {
    int question = target.indexOf('?');
    return question < 0 ? target : target.substring(0, question);
  }

  private static boolean isPathless(HttpMethod method) {
    return method.equals(HttpMethod.CONNECT) || method.equals(HttpMethod.OPTIONS);
  }

  /// A proxy may send the absolute form, scheme and host included (RFC 9112 §3.2.2).
  private static String withoutHost(String target) {
    int scheme = target.indexOf("://");
    if (target.startsWith("/") || scheme < 0) {
      return target;
    }
    int slash = target.indexOf('/', scheme + 3);
    return slash < 0 ? "" : target.substring(slash);
  }

  /// Without empty parts, `.` and `..`, as Go's servers want paths.
  private static String clean(String path) {
    if (path.startsWith("/") && !path.contains("//") && !path.contains("/.")) {
      return path;
    }
    Deque<String> parts = new ArrayDeque<>();
    for (String part : path.split("/")) {
      if (part.equals("..")) {
        parts.pollLast();
      } else if (!part.isEmpty() && !part.equals(".")) {
        parts.add(part);
      }
    }
    String clean = "/" + String.join("/", parts);
    return path.endsWith("/") && !parts.isEmpty() ? clean + "/" : clean;
  }

  /// Skips malformed parameters, as Go does, and all after the first thousand.
  private static Map<String, List<String>> parameters(String query) {
    Map<String, List<String>> all = new HashMap<>();
    List<String> parts = Arrays.asList(query.split("&", PARAMETERS_MAX + 1)); // all that is left is the last of them
    for (String one : parts.subList(0, Math.min(parts.size(), PARAMETERS_MAX))) {
      if (one.contains(";")) {
        continue;
      }
      try {
        new QueryStringDecoder(one, false)
            .parameters()
            .forEach((name, values) -> all.computeIfAbsent(name, none -> new ArrayList<>()).addAll(values));
      } catch (IllegalArgumentException malformed) {
        continue;
      }
    }
    return all;
  }

  public boolean isGet() {
    return method.equals("GET");
  }

  public List<String> all(String parameter) {
    return parameters.getOrDefault(parameter, List.of());
  }

  public boolean has(String parameter) {
    return parameters.containsKey(parameter);
  }

  public boolean isTrue(String parameter) {
    return all(parameter).contains("true");
  }
}

package dev.kvorum.server.config;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;

/// The members of a cluster as operators, and discovery services, write them: `name=url,name=url`. A member with
/// several URLs is named with each.
public final class ClusterText {
  private ClusterText() {}

  /// @return URLs by name, both in order
  /// @throws ValueException when one of them is no URL; its hint is that entry
  public static Map<String, List<GoUrl>> parse(String text) throws ValueException {
    Map<String, TreeSet<GoUrl>> urls = new TreeMap<>();
    for (String entry : text.split(",", -1)) {
      if (entry.isEmpty()) {
        continue;
      }
      int equals = entry.indexOf('=');
      String name = (equals < 0 ? entry : entry.substring(0, equals)).strip();
      try {
        urls.computeIfAbsent(name, none -> new TreeSet<>())
            .add(GoUrl.parse(equals < 0 ? "" : entry.substring(equals + 1)));
      } catch (ValueException e) {
        throw new ValueException(String.valueOf(e.getMessage()), entry);
      }
    }
    Map<String, List<GoUrl>> cluster = new TreeMap<>();
    urls.forEach((name, of) -> cluster.put(name, List.copyOf(of)));
    return Collections.unmodifiableMap(cluster);
  }

  /// The URLs as they are written.
  public static Map<String, List<String>> texts(Map<String, List<GoUrl>> cluster) {
    Map<String, List<String>> texts = new TreeMap<>();
    cluster.forEach((name, urls) -> texts.put(name, GoUrl.texts(urls)));
    return texts;
  }

  /// Sorted, as Go prints it.
  public static String of(Map<String, List<GoUrl>> cluster) {
    List<String> parts = new ArrayList<>();
    cluster.forEach((name, urls) -> urls.forEach(url -> parts.add(name + "=" + url)));
    parts.sort(null);
    return String.join(",", parts);
  }
}

package dev.kvorum.client.rpc;

import java.util.ArrayList;
import java.util.List;

/// The rules for a whole list of endpoints.
public final class Endpoints {
  private Endpoints() {}

  /// Splits each `a:1,b:2`, the notation of `--endpoints`, at commas and line breaks, and removes the white space and
  /// quotes around each endpoint. The path of a unix socket may contain commas.
  public static List<String> split(List<String> endpoints) {
    List<String> all = new ArrayList<>();
    for (String given : endpoints) {
      String text = SettingText.trim(given);
      if (text.isEmpty() || Endpoint.parse(text).path() != null) {
        all.add(text);
        continue;
      }
      for (String part : text.replace('\n', ',').split(",", -1)) {
        String endpoint = SettingText.trim(part);
        if (!endpoint.isEmpty()) {
          all.add(endpoint);
        }
      }
    }
    return List.copyOf(all);
  }

  /// @throws IllegalArgumentException if every endpoint is malformed, so that waiting for a connection is useless
  public static void requireUsable(List<String> endpoints) {
    List<String> defects = new ArrayList<>();
    for (String text : endpoints) {
      String defect = Endpoint.parse(text).defect();
      if (defect == null) {
        return;
      }
      defects.add(defect);
    }
    if (!defects.isEmpty()) {
      throw new IllegalArgumentException(String.join("; ", defects));
    }
  }

  /// Whether the first endpoint asks for TLS. As in etcd's client, all other endpoints then use TLS too.
  public static boolean requireTls(List<String> endpoints) {
    return !endpoints.isEmpty() && Endpoint.parse(endpoints.get(0)).security() == Endpoint.Security.TLS;
  }
}

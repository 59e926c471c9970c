package dev.kvorum.server.config;

import dev.kvorum.server.config.ConfigValues.Source;
import dev.kvorum.server.config.FeatureGates.Gate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/// What to say about the name of a setting that does not exist: what replaced it, or which name is near.
///
/// Only an unknown name loads this.
final class Suggestion {
  private static final String EXPERIMENTAL = "experimental-";

  /// Settings that others took the place of.
  private static final Map<String, List<String>> REPLACED =
      Map.of(
          "ca-file", List.of("trusted-ca-file", "client-cert-auth"),
          "peer-ca-file", List.of("peer-trusted-ca-file", "peer-client-cert-auth"),
          "log-package-levels", List.of("log-level"),
          "log-output", List.of("log-outputs"),
          "discovery", List.of("discovery-endpoints", "discovery-token"),
          "discovery-proxy", List.of("discovery-endpoints", "discovery-token"));

  private Suggestion() {}

  /// @param name without dashes or `ETCD_`; in a configuration file the dotted path of the key
  /// @return a sentence, empty when there is no suggestion
  static String of(String name, Source source) {
    String plain = name.toLowerCase(Locale.ROOT).replace('_', '-');
    String peer = plain.startsWith("peer-transport-security.") ? "peer-" : "";
    String gone = gone(peer + plain.substring(plain.lastIndexOf('.') + 1), source);
    if (!gone.isEmpty()) {
      return gone;
    }
    List<String> near = near(plain, source);
    return near.isEmpty() ? "" : "did you mean " + Allowed.alternatives(near) + "?";
  }

  private static String gone(String name, Source source) {
    String is = source == Source.FILE ? ": " : "=";
    if (name.equals("debug")) {
      return "now " + flag("log-level").spelling(source) + is + name;
    }
    List<String> successors = REPLACED.get(name);
    if (successors == null && name.startsWith(EXPERIMENTAL)) {
      Flag grown = FlagTable.SERVER.find(name.substring(EXPERIMENTAL.length()));
      successors = grown == null ? null : List.of(grown.name());
    }
    if (successors != null) {
      return "now " + String.join(" and ", successors.stream().map(one -> flag(one).spelling(source)).toList());
    }
    if (name.equals("enable-v2") || name.equals("experimental-enable-v2v3")) {
      return "gone since etcd 3.6, with the v2 API";
    }
    if (name.equals("proxy") || name.startsWith("proxy-")) {
      return "gone since etcd 3.6, with the v2 proxy; \"etcd grpc-proxy\" is its successor";
    }
    return "";
  }

  private static List<String> near(String name, Source source) {
    String typed = name;
    if (source == Source.FILE) {
      String parent = name.substring(0, name.lastIndexOf('.') + 1);
      typed = name.substring(parent.length());
      Flag elsewhere = FlagTable.SERVER.find(typed);
      if (elsewhere != null && !elsewhere.isHidden()) {
        return List.of(elsewhere.spelling(source));
      }
      List<String> siblings = pick(SimilarNames.byWords(typed, siblings(parent).keySet()), siblings(parent));
      if (!siblings.isEmpty()) {
        return siblings;
      }
    }
    Map<String, String> names = new LinkedHashMap<>();
    flags().forEach(flag -> names.put(flag.name(), flag.spelling(source)));
    // strangers' variables begin with ETCD_, too
    return pick(
        source == Source.VARIABLE
            ? SimilarNames.bySpelling(typed, names.keySet())
            : SimilarNames.byWords(typed, names.keySet()),
        names);
  }

  /// Keys of the configuration file below `parent`, alone and with their path.
  private static Map<String, String> siblings(String parent) {
    Map<String, String> keys = new LinkedHashMap<>();
    flags()
        .map(Flag::yamlKey)
        .filter(key -> !key.isEmpty() && key.startsWith(parent))
        .forEach(
            key -> {
              String below = key.substring(parent.length());
              int dot = below.indexOf('.');
              String leaf = dot < 0 ? below : below.substring(0, dot);
              keys.put(leaf, parent + leaf);
            });
    return keys;
  }

  private static List<String> pick(List<String> nearest, Map<String, String> names) {
    return nearest.stream().map(name -> names.getOrDefault(name, name)).distinct().toList();
  }

  /// The features that were meant, each with a state; empty when one is beyond guessing.
  static String gates(String text) {
    List<String> known = Stream.of(Gate.values()).map(Gate::name).toList();
    List<String> repaired = new ArrayList<>();
    for (String pair : text.split("[,\\s]+")) {
      String[] parts = pair.split("[=:]", 2);
      List<String> near = SimilarNames.bySpelling(parts[0], known);
      Boolean state = parts.length < 2 ? Boolean.TRUE : YamlWords.truth(parts[1]);
      if (near.size() != 1 || state == null) {
        return "";
      }
      repaired.add(near.getFirst() + "=" + state);
    }
    return String.join(",", repaired);
  }

  private static Stream<Flag> flags() {
    return FlagTable.SERVER.all().stream().filter(flag -> !flag.isHidden());
  }

  private static Flag flag(String name) {
    return Objects.requireNonNull(FlagTable.SERVER.find(name), name);
  }
}

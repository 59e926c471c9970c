package dev.kvorum.env;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The search list of `resolv.conf`, applied as Go's resolver applies it. The JDK's DNS client ignores the list.
///
/// @param domains without trailing dots
/// @param dotsMin the option `ndots`: a name with so many dots is first tried as it is
record SearchDomains(List<String> domains, int dotsMin) {
  private static final int DOTS_MAX = 15;
  private static final int NAME_LENGTH_MAX = 253;

  static SearchDomains ofSystem() {
    return parse(read("/etc/resolv.conf"), read("/proc/sys/kernel/hostname").strip());
  }

  /// @return empty if the file cannot be read
  static String read(String file) {
    try {
      return Files.readString(Path.of(file), StandardCharsets.ISO_8859_1);
    } catch (IOException e) {
      return "";
    }
  }

  /// @param hostName its domain is searched if the file names no domain
  static SearchDomains parse(String resolvConf, String hostName) {
    List<String> domains = List.of();
    int dotsMin = 1;
    for (String line : resolvConf.lines().toList()) {
      List<String> fields = List.of(line.strip().split("\\s+", -1));
      switch (fields.getFirst()) {
        case "search" -> domains = fields.subList(1, fields.size());
        case "domain" -> domains = fields.size() > 1 ? List.of(fields.get(1)) : domains;
        case "options" -> {
          for (String option : fields) {
            if (option.matches("ndots:[0-9]{1,9}")) {
              dotsMin = Math.min(Integer.parseInt(option.substring("ndots:".length())), DOTS_MAX);
            }
          }
        }
        default -> {}
      }
    }
    if (domains.isEmpty() && hostName.contains(".")) {
      domains = List.of(hostName.substring(hostName.indexOf('.') + 1));
    }
    return new SearchDomains(
        domains.stream().map(SearchDomains::withoutDot).filter(domain -> !domain.isEmpty()).toList(), dotsMin);
  }

  /// The full names to ask for, in order, without trailing dots. A name that ends with a dot is not searched for.
  List<String> candidates(String name) {
    if (name.endsWith(".")) {
      return List.of(withoutDot(name));
    }
    List<String> names = new ArrayList<>();
    for (String domain : domains) {
      if (name.length() + 1 + domain.length() <= NAME_LENGTH_MAX) {
        names.add(name + "." + domain);
      }
    }
    names.add(name.chars().filter(character -> character == '.').count() >= dotsMin ? 0 : names.size(), name);
    return names;
  }

  static String withoutDot(String name) {
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }
}

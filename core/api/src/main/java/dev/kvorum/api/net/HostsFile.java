package dev.kvorum.api.net;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The entries of `/etc/hosts`, for the two questions that Go answers from it and the JDK does not: all names of an
/// address, and the addresses of a name that ends with a dot.
public final class HostsFile {
  private final List<Entry> entries = new ArrayList<>();

  /// @param name without a trailing dot
  private record Entry(InetAddress address, String name) {}

  public HostsFile(String text) {
    for (String line : text.split("\n", -1)) {
      int comment = line.indexOf('#');
      String[] fields = (comment < 0 ? line : line.substring(0, comment)).strip().split("\\s+", -1);
      InetAddress address = Addresses.parse(fields[0]);
      for (int i = 1; address != null && i < fields.length; i++) {
        entries.add(new Entry(address, withoutDot(fields[i])));
      }
    }
  }

  /// Reads the file now. A file that cannot be read has no entries.
  public static HostsFile ofSystem() {
    try {
      return new HostsFile(Files.readString(Path.of("/etc/hosts"), StandardCharsets.ISO_8859_1));
    } catch (IOException e) {
      return new HostsFile("");
    }
  }

  /// The names and aliases on every line of `address`, without trailing dots.
  public List<String> namesOf(InetAddress address) {
    return entries.stream().filter(entry -> entry.address.equals(address)).map(Entry::name).toList();
  }

  public List<InetAddress> addressesOf(String name) {
    String wanted = withoutDot(name);
    return entries.stream().filter(entry -> entry.name.equalsIgnoreCase(wanted)).map(Entry::address).toList();
  }

  private static String withoutDot(String name) {
    return name.endsWith(".") ? name.substring(0, name.length() - 1) : name;
  }
}

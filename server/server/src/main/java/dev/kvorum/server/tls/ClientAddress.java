package dev.kvorum.server.tls;

import dev.kvorum.api.net.Addresses;
import dev.kvorum.api.net.HostsFile;
import dev.kvorum.api.net.NameCache;
import dev.kvorum.api.tls.SubjectNames;
import dev.kvorum.env.PtrRecords;
import dev.kvorum.server.net.EventLoops;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.CertificateException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Checks that a client certificate is valid for the client's address. A certificate that names no hosts is valid
/// anywhere.
///
/// @param address numeric
record ClientAddress(SubjectNames names, String address) {
  /// Whether the certificate matches without a DNS look-up.
  boolean isNamed() {
    return names.isEmpty() || names.cover(address);
  }

  /// Asks name servers, which may take long, on a thread of its own.
  ///
  /// @param loop the event loop that must not wait
  /// @param answer gets null when the address belongs to one of the names, else the reason for a refusal
  void lookUp(Executor loop, Consumer<@Nullable CertificateException> answer) {
    if (names.hosts().isEmpty()) {
      answer.accept(refusal());
      return;
    }
    EventLoops.startBlocking(loop, "lookup", () -> answer.accept(isAtAddress() ? null : refusal()));
  }

  private CertificateException refusal() {
    if (names.hosts().isEmpty()) {
      try {
        names.check(address);
      } catch (CertificateException e) {
        return e;
      }
    }
    String hosts = names.hosts().stream().map(name -> '"' + name + '"').collect(Collectors.joining(" ", "[", "]"));
    return new CertificateException("tls: \"" + address + "\" does not match any of DNSNames " + hosts);
  }

  /// The hosts file comes first, as it needs no name server. As in Go, any name of the address counts.
  private boolean isAtAddress() {
    InetAddress from = Objects.requireNonNull(Addresses.parse(address));
    List<String> listed = HostsFile.ofSystem().namesOf(from);
    return coversAny(listed)
        || isAddressOfHost(from)
        || listed.isEmpty() && coversAny(pointersOf(from))
        || coversAny(canonicalNameOf(from));
  }

  private boolean coversAny(List<String> hosts) {
    return hosts.stream().anyMatch(host -> names.hosts().stream().anyMatch(name -> isNameOf(name, host)));
  }

  private static List<String> pointersOf(InetAddress address) {
    try {
      return PtrRecords.find(address.getAddress());
    } catch (IOException e) {
      return List.of();
    }
  }

  /// The C library may have other sources than the hosts file and the DNS.
  private static List<String> canonicalNameOf(InetAddress address) {
    String name = address.getCanonicalHostName();
    return name.equals(address.getHostAddress()) ? List.of() : List.of(name);
  }

  /// Here a star stands for any number of labels.
  private static boolean isNameOf(String name, String host) {
    return name.startsWith("*.") ? host.endsWith(name.substring(1)) : host.equals(name);
  }

  private boolean isAddressOfHost(InetAddress from) {
    return names.hosts().stream()
        .filter(name -> !name.isEmpty() && !name.startsWith("*."))
        .flatMap(name -> addressesOf(name).stream())
        .anyMatch(from::equals);
  }

  private static List<InetAddress> addressesOf(String name) {
    try {
      return Arrays.asList(NameCache.addressesOf(name));
    } catch (UnknownHostException e) {
      return List.of();
    }
  }
}

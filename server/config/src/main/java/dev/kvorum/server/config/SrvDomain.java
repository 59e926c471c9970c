package dev.kvorum.server.config;

/// A domain whose SRV records name the members of a cluster.
///
/// @param name empty when nobody asks the DNS
/// @param serviceSuffix of the service's name there; mostly empty
/// @param isTrusted take whatever the DNS says
/// @param trustedCaFile who may vouch for the members found; empty for the system's
public record SrvDomain(String name, String serviceSuffix, boolean isTrusted, String trustedCaFile) {
  static SrvDomain of(ConfigValues values, String caFlag) {
    return new SrvDomain(
        values.text("discovery-srv"),
        values.text("discovery-srv-name"),
        values.bool("insecure-discovery"),
        values.fileName(caFlag));
  }
}

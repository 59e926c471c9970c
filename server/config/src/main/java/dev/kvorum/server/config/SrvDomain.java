package dev.kvorum.server.config;

/// A domain whose SRV records name the members of a cluster.
///
/// @param name empty when SRV discovery is off
/// @param serviceSuffix of the service name; usually empty
/// @param isTrusted accept the DNS records without checking certificates
/// @param trustedCaFile the CAs for the discovered members; empty for the system's CAs
public record SrvDomain(String name, String serviceSuffix, boolean isTrusted, String trustedCaFile) {
  static SrvDomain of(ConfigValues values, String caFlag) {
    return new SrvDomain(
        values.text("discovery-srv"),
        values.text("discovery-srv-name"),
        values.bool("insecure-discovery"),
        values.fileName(caFlag));
  }
}

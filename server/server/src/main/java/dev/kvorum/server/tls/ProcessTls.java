package dev.kvorum.server.tls;

import dev.kvorum.api.tls.CertificateParser;

/// The process-wide settings of TLS: whether it is native, and those with which the JDK's TLS accepts what Go's
/// accepts. A server that is embedded in another application does not apply the latter.
public final class ProcessTls {
  private static volatile boolean ownsProcess;

  private ProcessTls() {}

  /// Call it before the first use of TLS. It loads no class of the JDK's TLS.
  public static void configure() {
    // The JDK ends a handshake whose server name has an underscore. A port has one certificate, and needs no name.
    System.setProperty("jdk.tls.server.disableExtensions", "server_name");
    // The JDK then answers a renegotiation with an alert, as Go does. Otherwise Admission closes the connection.
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    // Go limits only the size of a chain, and verifies at most 100 signatures.
    System.getProperties().putIfAbsent("jdk.tls.server.maxInboundCertificateChainLength", "100");
    ownsProcess = true;
  }

  /// Whether native libraries are to be used for TLS and other cryptography. The launcher decides that, and tells the
  /// JVM where they are.
  public static boolean isNative() {
    return Boolean.getBoolean("kvorum.tls.native");
  }

  /// Applies the settings that would slow the start of a server without TLS.
  public static void beforeHandshakes() {
    if (ownsProcess) {
      CertificateParser.install();
    }
  }
}

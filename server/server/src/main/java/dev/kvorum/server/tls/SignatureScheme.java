package dev.kvorum.server.tls;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/// The signatures that Go makes and accepts in a handshake, the best first (RFC 8446, section 4.2.3). Both libraries
/// would also take SHA-1. BoringSSL would not take ECDSA with P-521, which `--auto-tls` uses, nor Ed25519.
enum SignatureScheme {
  RSA_PSS_RSAE_SHA256(0x0804),
  ECDSA_SECP256R1_SHA256(0x0403),
  ED25519(0x0807),
  RSA_PSS_RSAE_SHA384(0x0805),
  RSA_PSS_RSAE_SHA512(0x0806),
  RSA_PKCS1_SHA256(0x0401),
  RSA_PKCS1_SHA384(0x0501),
  RSA_PKCS1_SHA512(0x0601),
  ECDSA_SECP384R1_SHA384(0x0503),
  ECDSA_SECP521R1_SHA512(0x0603);

  private final short number;

  SignatureScheme(int number) {
    this.number = (short) number;
  }

  /// For BoringSSL.
  static short[] numbers() {
    short[] numbers = new short[values().length];
    for (SignatureScheme scheme : values()) {
      numbers[scheme.ordinal()] = scheme.number;
    }
    return numbers;
  }

  /// For the JDK.
  static List<String> names() {
    return Arrays.stream(values()).map(scheme -> scheme.name().toLowerCase(Locale.ROOT)).toList();
  }
}

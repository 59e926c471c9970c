package dev.kvorum.env.linux;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;

/// A step of the build, which changes one function in the file of `tcnative` (ADR 26).
///
/// BoringSSL refuses a certificate whose key usage lacks `digitalSignature`, and has no option for that. Go does not
/// look at the key usage of a peer, so etcd works with such certificates. After this step, the check always succeeds.
final class KeyUsagePatch {
  private static final String FUNCTION = "_ZN4bssl24ssl_cert_check_key_usageEPK6cbs_stNS_15ssl_key_usage_tE";

  private static final int MACHINE_AT = 18;
  private static final int EM_AARCH64 = 183;

  /// `mov eax, 1; ret`
  private static final String RETURN_TRUE_AMD64 = "b801000000c3";

  /// `mov w0, #1; ret`
  private static final String RETURN_TRUE_ARM64 = "20008052c0035fd6";

  private KeyUsagePatch() {}

  /// @param words the library's file
  public static void main(String[] words) throws IOException {
    Path library = Path.of(words[0]);
    ByteBuffer file = ByteBuffer.wrap(Files.readAllBytes(library)).order(ByteOrder.LITTLE_ENDIAN);
    String code = file.getChar(MACHINE_AT) == EM_AARCH64 ? RETURN_TRUE_ARM64 : RETURN_TRUE_AMD64;
    file.put(SymbolTable.positionOf(FUNCTION, file), HexFormat.of().parseHex(code));
    Files.write(library, file.array());
  }
}

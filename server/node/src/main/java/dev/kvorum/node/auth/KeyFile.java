package dev.kvorum.node.auth;

import dev.kvorum.api.tls.KeyReader;
import dev.kvorum.api.tls.Pem;
import java.io.IOException;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A key in a PEM file, for uses other than TLS.
///
/// @param signing null when the file has only a public key
/// @param verifying null when it cannot be derived from the private key
public record KeyFile(@Nullable PrivateKey signing, @Nullable PublicKey verifying) {
  /// @param file its content; the first private key counts, else the first block
  /// @throws IOException when it holds no key, or one that cannot be used
  public static KeyFile read(byte[] file) throws IOException {
    List<Pem> blocks = Pem.blocksOf(file);
    for (Pem block : blocks) {
      if (block.label().endsWith("PRIVATE KEY")) {
        PrivateKey key = KeyReader.read(List.of(block));
        return new KeyFile(key, PublicKeys.of(key, block));
      }
    }
    if (blocks.isEmpty()) {
      throw new IOException("invalid key: Key must be a PEM encoded PKCS1 or PKCS8 key");
    }
    return new KeyFile(null, PublicKeys.read(blocks.getFirst()));
  }

  /// Without the keys.
  @Override
  public String toString() {
    return signing == null ? "public key" : "private key";
  }
}

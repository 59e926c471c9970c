package dev.kvorum.api.tls;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/// Presents one certificate whichever CAs the peer names, as Go does. The JDK's key manager would present none.
public final class ShownIdentity extends X509ExtendedKeyManager {
  private static final String ALIAS = "identity";

  private final Identity identity;
  private final boolean isOfAnyType;

  public ShownIdentity(Identity identity) {
    this(identity, false);
  }

  private ShownIdentity(Identity identity, boolean isOfAnyType) {
    this.identity = identity;
    this.isOfAnyType = isOfAnyType;
  }

  /// For a library that finds out by itself whether the key fits. Netty asks only for the key types of TLS 1.2.
  public static ShownIdentity ofAnyType(Identity identity) {
    return new ShownIdentity(identity, true);
  }

  private @Nullable String aliasFor(String... keyTypes) {
    return isOfAnyType || List.of(keyTypes).contains(typeOfKey()) ? ALIAS : null;
  }

  /// As the JDK names the kinds of keys that a signature may be made with.
  private String typeOfKey() {
    return identity.certificate().getPublicKey().getAlgorithm();
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return aliasFor(keyTypes);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable SSLEngine engine) {
    return aliasFor(keyType);
  }

  @Override
  public @Nullable String chooseClientAlias(
      String[] keyTypes, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return aliasFor(keyTypes);
  }

  @Override
  public @Nullable String chooseServerAlias(
      String keyType, Principal @Nullable [] issuers, @Nullable Socket socket) {
    return aliasFor(keyType);
  }

  @Override
  public String[] getClientAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public String[] getServerAliases(String keyType, Principal @Nullable [] issuers) {
    return new String[] {ALIAS};
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return identity.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return identity.key();
  }
}

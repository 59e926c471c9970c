package dev.kvorum.server.tls;

import dev.kvorum.api.tls.Identity;
import dev.kvorum.api.tls.Verifier;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/// The JDK's TLS, without the groups and signatures that Go refuses.
final class JdkTls extends DelegatingSslContext {
  private static final List<String> GROUPS =
      List.of("X25519MLKEM768", "x25519", "secp256r1", "secp384r1", "secp521r1");

  /// etcd does not start with an RSA-PSS key. A member that has one accepts such keys from others, too.
  private static final List<String> OF_RSA_PSS_KEYS =
      List.of("rsa_pss_pss_sha256", "rsa_pss_pss_sha384", "rsa_pss_pss_sha512");

  private final List<String> signatures = new ArrayList<>(SignatureScheme.names());

  private JdkTls(SslContext context, @Nullable Identity shown) {
    super(context);
    if (shown != null && hasRsaPssKey(shown)) {
      signatures.addAll(OF_RSA_PSS_KEYS);
    }
  }

  /// @param verifier null for a server that asks for no certificate
  static SslContext build(SslContextBuilder builder, @Nullable Identity shown, @Nullable Verifier verifier)
      throws IOException {
    if (verifier != null) {
      builder.trustManager(verifier);
    }
    return new JdkTls(builder.sslProvider(SslProvider.JDK).build(), shown);
  }

  static boolean hasRsaPssKey(Identity identity) {
    return identity.key().getAlgorithm().equals("RSASSA-PSS");
  }

  @Override
  protected void initEngine(SSLEngine engine) {
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setNamedGroups(narrowed(parameters.getNamedGroups(), GROUPS));
    parameters.setSignatureSchemes(narrowed(parameters.getSignatureSchemes(), signatures));
    engine.setSSLParameters(parameters);
  }

  /// @param enabled what the user's `jdk.tls.*` properties leave; null for the JDK's defaults
  private static String[] narrowed(String @Nullable [] enabled, List<String> allowed) {
    return (enabled == null ? allowed.stream() : Stream.of(enabled).filter(allowed::contains)).toArray(String[]::new);
  }
}

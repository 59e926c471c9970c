package dev.kvorum.server.identity;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.crypto.ECDSASigner;
import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.Date;
import java.util.concurrent.atomic.AtomicInteger;

/// Issues tokens, and serves its public keys on loopback.
final class TestIssuer implements AutoCloseable {
  static final String NAME = "https://issuer.example";

  final AtomicInteger fetches = new AtomicInteger();
  volatile int status = 200;
  private final HttpServer server;
  private volatile ECKey key = newKey();

  TestIssuer() throws IOException {
    server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    server.createContext(
        "/keys",
        exchange -> {
          fetches.incrementAndGet();
          byte[] body = keySet().getBytes(StandardCharsets.UTF_8);
          exchange.sendResponseHeaders(status, body.length);
          exchange.getResponseBody().write(body);
          exchange.close();
        });
    server.start();
  }

  static ECKey newKey() {
    try {
      return new ECKeyGenerator(Curve.P_256).keyIDFromThumbprint(true).generate();
    } catch (JOSEException e) {
      throw new IllegalStateException(e);
    }
  }

  /// The old key is no longer published.
  void rotate() {
    key = newKey();
  }

  String keySet() {
    return new JWKSet(key).toString();
  }

  /// An identity file that maps `shop:orders` to the user `orders`, and all others in `shop:` to `shop`.
  String identityFile() {
    return """
        issuers:
          - issuer: %s
            audience: etcd
            keys-url: http://127.0.0.1:%d/keys
            subjects:
              - {name: "shop:orders", user: orders}
              - {prefix: "shop:", user: shop}
        """.formatted(NAME, server.getAddress().getPort());
  }

  String token(String subject, long endMillis) throws JOSEException {
    SignedJWT token =
        new SignedJWT(
            new JWSHeader.Builder(JWSAlgorithm.ES256).keyID(key.getKeyID()).build(),
            new JWTClaimsSet.Builder()
                .issuer(NAME).audience("etcd").subject(subject).expirationTime(new Date(endMillis))
                .build());
    token.sign(new ECDSASigner(key));
    return token.serialize();
  }

  @Override
  public void close() {
    server.stop(0);
  }
}

package dev.kvorum.server.tls;

import dev.kvorum.api.tls.Verifier;
import java.nio.ByteBuffer;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Accepts the last accepted chain again without a check, within the same second. A client such as an API server opens
/// many connections at once, all with one certificate. The dates of certificates are whole seconds. Any thread.
final class LastAcceptedChain implements Verifier.Rule {
  private final Verifier.Rule rule;
  private final InstantSource clock;
  private volatile Accepted last = new Accepted(List.of(), 0);

  private record Accepted(List<ByteBuffer> chain, long epochSecond) {}

  /// @param rule must depend only on the chain and the time
  LastAcceptedChain(Verifier.Rule rule, InstantSource clock) {
    this.rule = rule;
    this.clock = clock;
  }

  @Override
  public void check(List<X509Certificate> chain, @Nullable String host) throws CertificateException {
    List<ByteBuffer> encoded = new ArrayList<>();
    for (X509Certificate certificate : chain) {
      encoded.add(ByteBuffer.wrap(certificate.getEncoded()));
    }
    long now = clock.instant().getEpochSecond();
    Accepted known = last;
    if (known.epochSecond() != now || !known.chain().equals(encoded)) {
      rule.check(chain, host);
      last = new Accepted(encoded, now);
    }
  }
}

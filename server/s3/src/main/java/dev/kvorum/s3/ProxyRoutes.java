package dev.kvorum.s3;

import dev.kvorum.api.net.HttpProxy;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hc.client5.http.auth.AuthScope;
import org.apache.hc.client5.http.auth.Credentials;
import org.apache.hc.client5.http.auth.CredentialsProvider;
import org.apache.hc.client5.http.auth.UsernamePasswordCredentials;
import org.apache.hc.client5.http.impl.DefaultSchemePortResolver;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.protocol.HttpContext;
import org.jspecify.annotations.Nullable;

/// Applies `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY` by the same rules as the member's other connections.
final class ProxyRoutes extends DefaultRoutePlanner implements CredentialsProvider {
  private final Map<String, String> variables;
  private final Set<HttpProxy> used = ConcurrentHashMap.newKeySet();

  ProxyRoutes(Map<String, String> variables) {
    super(DefaultSchemePortResolver.INSTANCE);
    this.variables = variables;
  }

  @Override
  protected @Nullable HttpHost determineProxy(HttpHost target, HttpContext context) throws HttpException {
    int port = DefaultSchemePortResolver.INSTANCE.resolve(target);
    HttpProxy proxy = HttpProxy.forHttp(variables, target.getSchemeName().equals("https"), target.getHostName(), port);
    if (proxy == null) {
      return null;
    }
    if (!proxy.scheme().matches("https?")) {
      throw new HttpException("a " + proxy.scheme() + " proxy is not supported");
    }
    used.add(proxy);
    return new HttpHost(proxy.scheme(), proxy.host(), proxy.port());
  }

  @Override
  public @Nullable Credentials getCredentials(AuthScope scope, HttpContext context) {
    for (HttpProxy proxy : used) {
      if (proxy.user() != null && proxy.host().equalsIgnoreCase(scope.getHost()) && proxy.port() == scope.getPort()) {
        return new UsernamePasswordCredentials(proxy.user(), proxy.password().toCharArray());
      }
    }
    return null;
  }
}

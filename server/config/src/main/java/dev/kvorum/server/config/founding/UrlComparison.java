package dev.kvorum.server.config.founding;

import dev.kvorum.api.net.Addresses;
import dev.kvorum.env.GoDuration;
import dev.kvorum.server.config.GoUrl;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compares URLs by their resolved addresses, because one may have a name and the other an address.
///
/// Names are looked up only if the texts differ, and with retries: in Kubernetes a member starts before its name is
/// known.
public final class UrlComparison {
  private static final Logger LOG = LoggerFactory.getLogger(UrlComparison.class);
  private static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final long RETRY_MILLIS = 1_000;

  private final Names names;
  private final long retryMillis;
  private final long deadlineNanos;

  /// Finds addresses: the system's resolver, outside of tests.
  @FunctionalInterface
  public interface Names {
    InetAddress find(String host) throws UnknownHostException;
  }

  /// All comparisons of one start share one timeout.
  public UrlComparison() {
    this(InetAddress::getByName, RETRY_MILLIS, PATIENCE_NANOS);
  }

  public UrlComparison(Names names, long retryMillis, long patienceNanos) {
    this.names = names;
    this.retryMillis = retryMillis;
    this.deadlineNanos = System.nanoTime() + patienceNanos;
  }

  /// Why `these` and `those` are not the same addresses; null when they are.
  public @Nullable String difference(List<GoUrl> these, List<GoUrl> those) {
    if (these.size() != those.size()) {
      return "len(" + quoted(these) + ") != len(" + quoted(those) + ")";
    }
    if (GoUrl.texts(these).stream().sorted().toList().equals(GoUrl.texts(those).stream().sorted().toList())) {
      return null;
    }
    try {
      List<String> here = resolved(these);
      List<String> there = resolved(those);
      for (int i = 0; i < here.size(); i++) {
        if (!here.get(i).equals(there.get(i))) {
          return "resolved urls: \"" + here.get(i) + "\" != \"" + there.get(i) + "\"";
        }
      }
      return null;
    } catch (UnknownHostException e) {
      return e.getMessage();
    }
  }

  private static String quoted(List<GoUrl> urls) {
    return urls.stream().map(url -> '"' + url.text() + '"').collect(Collectors.joining(" ", "[", "]"));
  }

  private List<String> resolved(List<GoUrl> urls) throws UnknownHostException {
    List<String> resolved = new ArrayList<>();
    for (GoUrl url : urls) {
      // etcd takes "localhost" for a name of its own, not for an address
      resolved.add(url.isUnix() || url.host().equals("localhost") ? url.text() : resolved(url));
    }
    resolved.sort(null);
    return resolved;
  }

  private String resolved(GoUrl url) throws UnknownHostException {
    while (true) {
      try {
        String address = Addresses.text(names.find(url.host()));
        return url.scheme() + "://" + Addresses.bracketed(address) + ":" + url.port();
      } catch (UnknownHostException e) {
        LOG.atWarn()
            .addKeyValue("url", url.text())
            .addKeyValue("host", url.address())
            .addKeyValue("retry-interval", GoDuration.format(TimeUnit.MILLISECONDS.toNanos(retryMillis)))
            .addKeyValue("error", "lookup " + url.host() + ": no such host")
            .log("failed to resolve URL Host");
        if (System.nanoTime() - deadlineNanos > 0 || !pause()) {
          throw new UnknownHostException(
              "failed to resolve \"" + url + "\" (lookup " + url.host() + ": no such host)");
        }
      }
    }
  }

  private boolean pause() {
    try {
      Thread.sleep(retryMillis);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}

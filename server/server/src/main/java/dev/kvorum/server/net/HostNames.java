package dev.kvorum.server.net;

import dev.kvorum.api.net.NameCache;
import io.netty.channel.EventLoop;
import io.netty.util.NetUtil;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.HashMap;
import java.util.Map;

/// Resolves host names. Owned by one loop, which never blocks, because the system's resolver can take many seconds.
/// Concurrent look-ups of one name share a thread and its result.
public final class HostNames {
  private final EventLoop loop;
  private final Map<String, Promise<InetAddress[]>> underway = new HashMap<>();

  public HostNames(EventLoop loop) {
    this.loop = loop;
  }

  /// @return completes on the loop
  public Future<InetAddress[]> addressesOf(String host) {
    InetAddress address =
        host.isEmpty() ? InetAddress.getLoopbackAddress() : NetUtil.createInetAddressFromIpAddressString(host);
    if (address != null) {
      return loop.newSucceededFuture(new InetAddress[] {address});
    }
    return underway.computeIfAbsent(host, this::lookUp);
  }

  private Promise<InetAddress[]> lookUp(String host) {
    Promise<InetAddress[]> answer = loop.newPromise();
    answer.addListener(done -> underway.remove(host));
    EventLoops.startBlocking(
        loop,
        "lookup",
        () -> {
          try {
            answer.setSuccess(NameCache.addressesOf(host));
          } catch (UnknownHostException | RuntimeException e) {
            answer.setFailure(e);
          }
        });
    return answer;
  }
}

package dev.kvorum.proxy;

import dev.kvorum.server.abandon.AbandonedRequests;
import dev.kvorum.server.abandon.RawClients;
import dev.kvorum.server.abandon.Transport;
import dev.kvorum.server.net.EventLoops;
import java.util.List;

/// The proxy ends its own call at the member when its client has gone.
class AbandonedAtTheProxyTest extends AbandonedRequests {
  @Override
  protected Transports open() throws Exception {
    EventLoops loops = new EventLoops(1);
    GrpcProxy proxy = TestProxy.start(cluster.server().clientAddresses().getFirst().getPort(), loops);
    RawClients clients = new RawClients(proxy.address());
    return new Transports(
        clients.grpc().stream().map(AbandonedAtTheProxyTest::forwarded).toList(),
        List.of(forwarded(clients.grpcWithDeadline())),
        () -> {
          clients.close();
          proxy.stop();
          loops.end();
        });
  }

  /// The proxy answers MemberList itself.
  private static Transport forwarded(Transport transport) {
    return rpc -> rpc.method().equals(AdvertisedAddress.METHOD) ? null : transport.send(rpc);
  }
}

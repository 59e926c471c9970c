package dev.kvorum.proxy;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.etcdserverpb.Member;
import dev.kvorum.api.etcdserverpb.MemberListResponse;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/// Answers MemberList with the addresses of the proxies. With the members' addresses, clients would bypass the proxy or
/// fail to connect.
///
/// @param proxies supplies the current proxies
record AdvertisedAddress(Consumer<Consumer<List<Member>>> proxies) implements ServerCallAdapter.Handler {
  static final String METHOD = "etcdserverpb.Cluster/MemberList";

  private static final String DEFAULT_NAME = "localhost";

  /// This proxy as an entry of a member list.
  ///
  /// @param url by which clients reach it
  static Member self(String url) {
    return Member.newBuilder().setName(hostName()).addClientURLs(url).build();
  }

  /// Never empty: clients take a member without a name for unstarted, and do not use its address. The JDK's
  /// `getLocalHost` is no use here, because it fails for a name that does not resolve.
  private static String hostName() {
    try {
      String name = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
      return name.isEmpty() ? DEFAULT_NAME : name;
    } catch (IOException e) {
      return DEFAULT_NAME;
    }
  }

  @Override
  public ServerCall.Listener<byte[]> startCall(ServerCallAdapter client, Metadata headers) {
    client.request(2);
    return new ServerCall.Listener<>() {
      @Override
      public void onHalfClose() {
        proxies.accept(
            all -> {
              MemberListResponse list = MemberListResponse.newBuilder().addAllMembers(all).build();
              client.sendMessage(Encoded.wrap(list.toByteArray()));
              client.close(Status.OK);
            });
      }
    };
  }
}

package dev.kvorum.server;

import com.google.protobuf.ByteString;
import dev.kvorum.api.authpb.Permission;
import dev.kvorum.api.etcdserverpb.AuthEnableRequest;
import dev.kvorum.api.etcdserverpb.AuthGrpc;
import dev.kvorum.api.etcdserverpb.AuthRoleAddRequest;
import dev.kvorum.api.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.kvorum.api.etcdserverpb.AuthUserAddRequest;
import dev.kvorum.api.etcdserverpb.AuthUserGrantRoleRequest;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.CompactionRequest;
import dev.kvorum.api.etcdserverpb.DeleteRangeRequest;
import dev.kvorum.api.etcdserverpb.KVGrpc;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.inspectpb.AccessRequest;
import dev.kvorum.api.inspectpb.KeyspaceGrpc;
import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// A server, and the calls with which tests of `inspectpb` prepare it.
final class InspectedServer implements AutoCloseable {
  final EtcdServer server;
  private final ManagedChannel channel;

  /// Signed in once authentication is on.
  Channel root;

  InspectedServer(Path directory, String... flags) throws Exception {
    Stream<String> all = Stream.concat(Stream.of("--bcrypt-cost=4", "--max-txn-ops=10000"), Stream.of(flags));
    server = TestServer.start(directory, all.toArray(String[]::new));
    channel = TestServer.channel(server);
    boolean hasUsers =
        KeyspaceGrpc.newBlockingStub(channel).access(AccessRequest.getDefaultInstance()).getAuthEnabled();
    root = hasUsers ? signIn("root") : channel;
  }

  /// One byte for each character.
  static ByteString bytes(String text) {
    return ByteString.copyFrom(text, StandardCharsets.ISO_8859_1);
  }

  static String text(ByteString bytes) {
    return bytes.toString(StandardCharsets.ISO_8859_1);
  }

  KVGrpc.KVBlockingStub kv() {
    return KVGrpc.newBlockingStub(root);
  }

  void put(String key, String value) {
    kv().put(PutRequest.newBuilder().setKey(bytes(key)).setValue(bytes(value)).build());
  }

  void delete(String key, String end) {
    kv().deleteRange(DeleteRangeRequest.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)).build());
  }

  void compact(long revision) {
    kv().compact(CompactionRequest.newBuilder().setRevision(revision).setPhysical(true).build());
  }

  /// Enables authentication, with a user `reader` who may read from each key of `ranges` to its value.
  void addReader(Map<String, String> ranges) {
    var auth = AuthGrpc.newBlockingStub(root);
    for (String name : List.of("root", "reader")) {
      auth.userAdd(AuthUserAddRequest.newBuilder().setName(name).setPassword("pw").build());
      auth.roleAdd(AuthRoleAddRequest.newBuilder().setName(name).build());
      auth.userGrantRole(AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name).build());
    }
    ranges.forEach(
        (key, end) ->
            auth.roleGrantPermission(
                AuthRoleGrantPermissionRequest.newBuilder()
                    .setName("reader")
                    .setPerm(Permission.newBuilder().setKey(bytes(key)).setRangeEnd(bytes(end)))
                    .build()));
    auth.authEnable(AuthEnableRequest.getDefaultInstance());
    root = signIn("root");
  }

  Channel signIn(String user) {
    AuthenticateRequest login = AuthenticateRequest.newBuilder().setName(user).setPassword("pw").build();
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER),
        AuthGrpc.newBlockingStub(channel).authenticate(login).getToken());
    return ClientInterceptors.intercept(channel, MetadataUtils.newAttachHeadersInterceptor(headers));
  }

  @Override
  public void close() throws InterruptedException {
    channel.shutdownNow();
    server.stop();
  }
}

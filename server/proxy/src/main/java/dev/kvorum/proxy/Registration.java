package dev.kvorum.proxy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.JsonReader;
import dev.kvorum.api.JsonWriter;
import dev.kvorum.api.etcdserverpb.LeaseGrantRequest;
import dev.kvorum.api.etcdserverpb.LeaseGrantResponse;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveRequest;
import dev.kvorum.api.etcdserverpb.LeaseKeepAliveResponse;
import dev.kvorum.api.etcdserverpb.Member;
import dev.kvorum.api.etcdserverpb.PutRequest;
import dev.kvorum.api.etcdserverpb.RangeRequest;
import dev.kvorum.api.etcdserverpb.RangeResponse;
import dev.kvorum.api.mvccpb.KeyValue;
import io.grpc.Status;
import io.netty.util.concurrent.EventExecutor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Registers the proxy's address in the cluster under a lease, so that each proxy can list all proxies
/// (`--resolver-prefix`). The keys and values are those of etcd's proxy and Go resolver.
final class Registration {
  private static final Logger LOG = LoggerFactory.getLogger(Registration.class);

  private static final long RETRY_SECONDS = 1;
  private static final int RENEWALS_PER_LIFE = 3;

  private final Members members;
  private final String prefix;
  private final Member self;
  private final long ttlSeconds;
  private final EventExecutor home;
  private volatile boolean ended;

  /// @param prefix of the keys, without the slash behind it
  /// @param self name and address of the proxy
  /// @param ttlSeconds of the registration's lease
  Registration(Members members, String prefix, Member self, long ttlSeconds, EventExecutor home) {
    this.members = members;
    this.prefix = prefix + "/";
    this.self = self;
    this.ttlSeconds = ttlSeconds;
    this.home = home;
  }

  /// Stops the renewals. The key is deleted when its lease expires.
  void end() {
    ended = true;
  }

  void begin() {
    if (ended) {
      return;
    }
    LeaseGrantRequest grant = LeaseGrantRequest.newBuilder().setTTL(ttlSeconds).build();
    members.ask(
        "etcdserverpb.Lease/LeaseGrant",
        grant.toByteArray(),
        answer -> register(LeaseGrantResponse.parseFrom(answer).getID()),
        this::failed);
  }

  private void register(long lease) {
    String url = self.getClientURLs(0);
    // Operation 0 adds an address. The metadata is JSON inside a string.
    String metadata = new JsonWriter().text("name", self.getName()).finish();
    String entry = new JsonWriter().signed("Op", 0).text("Addr", url).text("Metadata", metadata).finish();
    PutRequest put =
        PutRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(prefix + url))
            .setValue(ByteString.copyFromUtf8(entry))
            .setLease(lease)
            .build();
    members.ask(
        "etcdserverpb.KV/Put",
        put.toByteArray(),
        done -> {
          LOG.atInfo()
              .addKeyValue("addr", url)
              .addKeyValue("lease-ttl", ttlSeconds)
              .log("registered session with lease");
          renewLater(lease);
        },
        this::failed);
  }

  private void renewLater(long lease) {
    long millis = TimeUnit.SECONDS.toMillis(ttlSeconds) / RENEWALS_PER_LIFE;
    home.schedule(() -> renew(lease), millis, TimeUnit.MILLISECONDS);
  }

  private void renew(long lease) {
    if (ended) {
      return;
    }
    members.ask(
        "etcdserverpb.Lease/LeaseKeepAlive",
        LeaseKeepAliveRequest.newBuilder().setID(lease).build().toByteArray(),
        answer -> {
          if (LeaseKeepAliveResponse.parseFrom(answer).getTTL() > 0) {
            renewLater(lease);
          } else {
            begin();
          }
        },
        this::failed);
  }

  private void failed(Status why) {
    LOG.atWarn().addKeyValue("error", String.valueOf(why.getDescription())).log("failed to create a session");
    home.schedule(this::begin, RETRY_SECONDS, TimeUnit.SECONDS);
  }

  /// Lists all registered proxies, or only this one if the cluster cannot be read.
  void list(Consumer<List<Member>> told) {
    String behind = prefix.substring(0, prefix.length() - 1) + (char) ('/' + 1);
    RangeRequest range =
        RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8(prefix))
            .setRangeEnd(ByteString.copyFromUtf8(behind))
            .setSerializable(true)
            .build();
    members.ask(
        "etcdserverpb.KV/Range",
        range.toByteArray(),
        answer -> told.accept(read(answer)),
        why -> told.accept(List.of(self)));
  }

  private List<Member> read(byte[] answer) throws InvalidProtocolBufferException {
    List<Member> all = new ArrayList<>();
    for (KeyValue kv : RangeResponse.parseFrom(answer).getKvsList()) {
      try {
        Map<String, @Nullable Object> entry = JsonReader.object(kv.getValue().toStringUtf8());
        String metadata = JsonReader.text(entry, "metadata");
        String name = metadata.isEmpty() ? "" : JsonReader.text(JsonReader.object(metadata), "name");
        if (entry.get("addr") instanceof String address) {
          all.add(Member.newBuilder().setName(name).addClientURLs(address).build());
        }
      } catch (IOException strange) {
        LOG.atWarn().addKeyValue("key", kv.getKey().toStringUtf8()).log("passed over what is no proxy's address");
      }
    }
    return all.isEmpty() ? List.of(self) : all;
  }
}

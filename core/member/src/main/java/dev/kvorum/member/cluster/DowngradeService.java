package dev.kvorum.member.cluster;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.DowngradeRequest;
import dev.kvorum.api.etcdserverpb.DowngradeResponse;
import dev.kvorum.member.read.ReadIndex;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Headers;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.state.membership.MembershipView;
import dev.kvorum.state.membership.VersionMonitor;
import dev.kvorum.state.request.Request;
import dev.kvorum.state.schema.Version;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// The Downgrade RPC, which returns the cluster to etcd's previous minor version. It only records the target version;
/// [Versions] carries out the downgrade. Any thread.
public record DowngradeService(
    ReadIndex readIndex, Proposals proposals, Supplier<MembershipView> membership, LongSupplier currentRevision,
    Headers headers) {
  private static final Logger LOG = LoggerFactory.getLogger(DowngradeService.class);

  public void downgrade(DowngradeRequest request, Caller caller, Reply<Encoded> reply) {
    switch (request.getAction()) {
      case VALIDATE -> validate(request.getVersion(), caller, target -> reply.complete(answer()), reply);
      case ENABLE -> validate(request.getVersion(), caller, target -> enable(target, caller, reply), reply);
      case CANCEL -> readIndex.await(caller, () -> cancel(caller, reply), why -> notCancelled(why, reply));
      case UNRECOGNIZED -> reply.refuse(EtcdException.of(EtcdError.UNKNOWN_DOWNGRADE_ACTION));
    }
  }

  private interface Valid {
    void accept(Version target);
  }

  private void validate(String text, Caller caller, Valid then, Reply<Encoded> reply) {
    Version given = Version.parse(text);
    Version target = given == null ? Version.parse(text + ".0") : given;
    if (target == null) {
      refuse(EtcdError.WRONG_DOWNGRADE_VERSION_FORMAT, text, reply);
    } else if (membership.get().clusterVersion() == null) {
      refuse(EtcdError.CLUSTER_VERSION_UNAVAILABLE, text, reply);
    } else {
      readIndex.await(
          caller,
          () -> {
            EtcdError refusal = refusal(target.majorMinor(), membership.get());
            if (refusal == null) {
              then.accept(target.majorMinor());
            } else {
              refuse(refusal, text, reply);
            }
          },
          reply::refuse);
    }
  }

  private static @Nullable EtcdError refusal(Version target, MembershipView view) {
    Version cluster = view.clusterVersion();
    if (cluster == null || !VersionMonitor.isOneMinorBelow(target, cluster)) {
      return EtcdError.INVALID_DOWNGRADE_TARGET_VERSION;
    }
    return view.downgradeInfo().enabled() ? EtcdError.DOWNGRADE_IN_PROCESS : null;
  }

  private static void refuse(EtcdError error, String target, Reply<Encoded> reply) {
    EtcdException why = EtcdException.of(error);
    LOG.atWarn().addKeyValue("target-version", target).addKeyValue("error", why.text()).log("reject downgrade request");
    reply.refuse(why);
  }

  private void enable(Version target, Caller caller, Reply<Encoded> reply) {
    proposals.propose(
        caller.login(),
        new Request.DowngradeInfoSet(true, target.toString()),
        outcome -> reply.complete(answer()),
        reply::refuse);
  }

  private void cancel(Caller caller, Reply<Encoded> reply) {
    if (!membership.get().downgradeInfo().enabled()) {
      notCancelled(EtcdException.of(EtcdError.NO_INFLIGHT_DOWNGRADE), reply);
      return;
    }
    proposals.propose(
        caller.login(),
        new Request.DowngradeInfoSet(false, ""),
        outcome -> reply.complete(answer()),
        why -> notCancelled(why, reply));
  }

  /// As in etcd, the failure is logged and the client gets a normal response.
  private void notCancelled(EtcdException why, Reply<Encoded> reply) {
    LOG.atWarn().addKeyValue("error", why.text()).log("failed to cancel downgrade");
    reply.complete(answer());
  }

  private Encoded answer() {
    Version cluster = membership.get().clusterVersion();
    return Encoded.wrap(
        DowngradeResponse.newBuilder()
            .setHeader(headers.at(currentRevision.getAsLong()))
            .setVersion(cluster == null ? "" : cluster.major() + "." + cluster.minor())
            .build()
            .toByteArray());
  }
}

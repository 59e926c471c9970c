package dev.kvorum.member.cluster;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import java.util.function.Consumer;

/// Tells read replicas from other learners, which the membership cannot do. An extension implements it.
@FunctionalInterface
public interface ReadReplicas {
  ReadReplicas NONE = (id, then) -> then.accept(false);

  EtcdException NOT_PROMOTED =
      EtcdException.of(
          GrpcCode.FAILED_PRECONDITION, "etcdserver: cannot promote a member that runs with --read-replica");

  /// On the apply loop, where `then` runs too. It gets false if the role of the member is unknown.
  void askIfReadReplica(long id, Consumer<Boolean> then);
}

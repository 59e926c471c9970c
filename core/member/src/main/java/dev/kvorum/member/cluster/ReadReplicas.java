package dev.kvorum.member.cluster;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Tells read replicas from other learners, which the membership cannot do. An extension implements it.
@FunctionalInterface
public interface ReadReplicas {
  ReadReplicas NONE = (id, then) -> then.accept(null);

  EtcdException NOT_PROMOTED =
      EtcdException.of(
          GrpcCode.FAILED_PRECONDITION, "etcdserver: cannot promote a member that runs with --read-replica");

  /// On the apply loop, where `then` runs too. It gets the refusal if the member is or may be a read replica.
  void checkPromotion(long id, Consumer<@Nullable EtcdException> then);
}

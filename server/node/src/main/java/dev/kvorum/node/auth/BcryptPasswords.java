package dev.kvorum.node.auth;

import at.favre.lib.crypto.bcrypt.BCrypt;
import at.favre.lib.crypto.bcrypt.LongPasswordStrategies;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.access.Passwords;
import dev.kvorum.member.request.Reply;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Passwords as etcd keeps them: bcrypt, version `2a`.
public final class BcryptPasswords implements Passwords {
  private static final Logger LOG = LoggerFactory.getLogger(BcryptPasswords.class);
  private static final int COST_DEFAULT = 10;
  private static final BCrypt.Verifyer VERIFYER =
      BCrypt.verifyer(BCrypt.Version.VERSION_2A, LongPasswordStrategies.truncate(BCrypt.Version.VERSION_2A));

  private final Executor pool;
  private final int cost;

  /// @param pool in which nothing else waits
  /// @param cost `--bcrypt-cost`; each step doubles the work, and an invalid value means the default
  public BcryptPasswords(Executor pool, long cost) {
    this.pool = pool;
    boolean known = cost >= BCrypt.MIN_COST && cost <= BCrypt.MAX_COST;
    if (!known) {
      LOG.atWarn()
          .addKeyValue("min-cost", BCrypt.MIN_COST)
          .addKeyValue("max-cost", BCrypt.MAX_COST)
          .addKeyValue("default-cost", COST_DEFAULT)
          .addKeyValue("given-cost", cost)
          .log("use default bcrypt cost instead of the invalid given cost");
    }
    this.cost = known ? (int) cost : COST_DEFAULT;
  }

  @Override
  public void hash(String password, Reply<Bytes> reply) {
    run(reply, () -> Bytes.wrap(BCrypt.withDefaults().hash(cost, bytes(password))));
  }

  /// Of a longer password only the beginning counts, as in Go.
  @Override
  public void check(String password, Bytes hash, Reply<Boolean> reply) {
    run(reply, () -> !hash.isEmpty() && VERIFYER.verify(bytes(password), hash.array()).verified);
  }

  private static byte[] bytes(String password) {
    return password.getBytes(StandardCharsets.UTF_8);
  }

  private <A> void run(Reply<A> reply, Supplier<A> work) {
    try {
      pool.execute(() -> reply.complete(work.get()));
    } catch (RejectedExecutionException full) {
      reply.refuse(EtcdException.of(EtcdError.TOO_MANY_REQUESTS));
    }
  }
}

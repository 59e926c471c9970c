package dev.kvorum.member.auth;

import dev.kvorum.env.Bytes;
import dev.kvorum.env.Loops;
import dev.kvorum.member.access.Passwords;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.FairSlots;
import dev.kvorum.member.request.Fairness;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.Resource;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Lets clients take turns at hashing passwords, so that a flood of logins delays only its own client. A login counts
/// for its certificate or address, because its user is not authenticated yet. Any thread.
public final class FairPasswords {
  private static final int WAITING_MAX = 4_096;

  /// At etcd's default cost.
  private static final long HASH_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Passwords passwords;
  private final FairSlots slots;

  public FairPasswords(Fairness fairness, Passwords passwords, Loops loops) {
    int threads = Passwords.threads(loops.parallelism());
    this.passwords = passwords;
    this.slots = new FairSlots(fairness, Resource.PASSWORDS, () -> threads, WAITING_MAX);
  }

  /// @param reply gets a refusal
  void hash(String password, Caller caller, Consumer<Bytes> then, Reply<?> reply) {
    submit(caller, done -> passwords.hash(password, done), then, reply);
  }

  /// @param reply gets a refusal
  void check(String password, Bytes hash, Caller caller, Consumer<Boolean> then, Reply<?> reply) {
    submit(caller, done -> passwords.check(password, hash, done), then, reply);
  }

  private <A> void submit(Caller caller, Consumer<Reply<A>> start, Consumer<A> then, Reply<?> reply) {
    FairSlots.Job job = end -> start.accept(Reply.after(end, Reply.of(then, reply::refuse)));
    slots.submit(caller, 1, HASH_NANOS, job, reply::refuse);
  }
}

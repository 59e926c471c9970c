package dev.kvorum.member.quota;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.reserve.Purpose;
import dev.kvorum.state.request.Request;
import java.util.function.Consumer;

/// Lets a write through to Raft if its prefixes have room, and holds that room until the write is answered. Any thread;
/// never blocks.
///
/// This member may not have applied a deletion or a new permission that the client already knows of. So it catches up
/// before it refuses a write.
public record QuotaCheck(Quotas quotas, Admission admission, Admission.News news) {
  /// Refuses `reply`, or calls `propose` with the reply that the write must use.
  ///
  /// @param write a put or a transaction that has passed [dev.kvorum.state.RequestChecks]
  /// @param propose runs at once, or later on the caller's loop
  public <W extends Request & Request.Op> void admit(
      W write, Caller caller, Reply<Encoded> reply, Consumer<Reply<Encoded>> propose) {
    Reservation reservation = quotas.reservationOf(write, Purpose.isCareful(write));
    if (reservation == null) {
      propose.accept(reply);
      return;
    }
    Runnable decide = () -> decide(write, caller, reply, propose);
    Runnable catchUp = () -> news.await(caller, decide, why -> decide.run());
    if (admission.refusal(write, caller) == null) {
      quotas.loop().tryReserve(reservation, outcome(reservation, caller, reply, propose, catchUp));
    } else {
      catchUp.run();
    }
  }

  private <W extends Request & Request.Op> void decide(
      W write, Caller caller, Reply<Encoded> reply, Consumer<Reply<Encoded>> propose) {
    Reservation reservation = quotas.reservationOf(write, Purpose.isCareful(write));
    // A caller without the permission learns nothing about the quota, and takes none of its room.
    EtcdError forbidden = admission.refusal(write, caller);
    if (forbidden != null) {
      reply.refuse(EtcdException.of(forbidden));
    } else if (reservation == null) {
      propose.accept(reply);
    } else {
      Runnable again = () -> decide(write, caller, reply, propose);
      quotas.loop().reserve(caller, reservation, outcome(reservation, caller, reply, propose, again));
    }
  }

  private Reply<Boolean> outcome(
      Reservation reservation, Caller caller, Reply<Encoded> reply, Consumer<Reply<Encoded>> propose,
      Runnable undecided) {
    return Reply.on(
        caller.home(),
        isReserved -> {
          if (isReserved) {
            propose.accept(Reply.after(() -> quotas.loop().release(reservation), reply));
          } else {
            undecided.run();
          }
        },
        reply::refuse);
  }
}

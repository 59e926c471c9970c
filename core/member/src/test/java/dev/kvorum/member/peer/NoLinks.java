package dev.kvorum.member.peer;

import dev.kvorum.api.EtcdException;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Reply;
import dev.kvorum.raft.Message;
import dev.kvorum.state.backend.BackendSnapshot;
import dev.kvorum.state.membership.MembershipView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Links that are all down: for a member that works without sockets, and alone.
public class NoLinks implements PeerLinks {
  private @Nullable PeerService local;

  @Override
  public void start(PeerService service) {
    local = service;
  }

  private PeerService local() {
    return Objects.requireNonNull(local, "started first");
  }

  @Override
  public void members(MembershipView view) {}

  @Override
  public void send(Message message) {
    local().unreachable(message.to());
  }

  @Override
  public void tell(long member, Bytes note) {}

  @Override
  public SnapshotTransfer sendSnapshot(Message.InstallSnapshot message, BackendSnapshot database) {
    try (database) {
      local().snapshotSent(message.to(), false);
    } catch (IOException e) {
      throw new UncheckedIOException("a file that was only read", e);
    }
    return SnapshotTransfer.NONE;
  }

  @Override
  public long activeSinceNanos(long member) {
    return INACTIVE;
  }

  @Override
  public <A> void ask(long member, PeerQuestion<A> question, long timeoutNanos, Reply<A> reply) {
    reply.refuse(EtcdException.of(GrpcCode.UNAVAILABLE, "no such peer"));
  }

  @Override
  public void stop() {}
}

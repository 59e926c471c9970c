package dev.kvorum.member.rpc;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.etcdserverpb.AuthenticateRequest;
import dev.kvorum.api.etcdserverpb.WatchCreateRequest;
import dev.kvorum.api.etcdserverpb.WatchRequest;
import dev.kvorum.member.access.Access;
import dev.kvorum.member.access.Admission;
import dev.kvorum.member.host.AuditListener;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.request.StreamReply;
import dev.kvorum.member.watch.WatchHub;
import dev.kvorum.member.watch.WatchSession;
import java.io.IOException;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;

/// One method of the API: its name, request parser, access rule and handler. Every transport uses `call`, which
/// authenticates the caller first and reports the outcome to an [AuditListener].
///
/// @param <Q> the request
public sealed interface Rpc<Q> {
  /// `package.Service/Method`.
  String name();

  Parse<Q> parse();

  /// Decodes a request.
  @FunctionalInterface
  interface Parse<Q> {
    Q from(byte[] bytes) throws IOException;
  }

  /// The handler of a unary method. It may throw its refusal.
  @FunctionalInterface
  interface Handler<Q> {
    void call(Q request, Caller caller, Reply<Encoded> reply);
  }

  /// The handler of a server-streaming method.
  @FunctionalInterface
  interface StreamHandler<Q> {
    void call(Q request, Caller caller, StreamReply<Encoded> reply);
  }

  /// One request, one answer; or a stream of such pairs.
  ///
  /// @param repeats whether requests follow each other on one stream, as lease renewals do
  record Unary<Q>(
      String name,
      boolean repeats,
      Parse<Q> parse,
      Function<Q, Access> access,
      Admission admission,
      AuditListener audit,
      Handler<Q> handler)
      implements Rpc<Q> {
    public void call(Q request, Caller caller, Reply<Encoded> reply) {
      if (admission.needsNoLookAt(caller) && !(request instanceof AuthenticateRequest)) {
        answer(request, caller, reply); // the fast path, while authentication is disabled
        return;
      }
      Consumer<Caller> in = known -> answer(request, known, reply);
      BiConsumer<Caller, EtcdException> refuse =
          (known, why) -> {
            audit.refused(new AuditListener.Asked(name, request, known), why);
            reply.refuse(why);
          };
      if (request instanceof AuthenticateRequest login && admission.isOutsideToken(login.getPassword())) {
        admission.admitLogin(login.getName(), login.getPassword(), caller, in, refuse);
      } else {
        admission.admit(access.apply(request), caller, in, refuse);
      }
    }

    private void answer(Q request, Caller known, Reply<Encoded> reply) {
      Reply<Encoded> audited =
          audit == AuditListener.NONE
              ? reply
              : new AuditedReply(audit, new AuditListener.Asked(name, request, known), reply);
      try {
        handler.call(request, known, audited);
      } catch (EtcdException refusal) {
        audited.refuse(refusal);
      }
    }
  }

  /// One request, many answers.
  record Stream<Q>(
      String name, Parse<Q> parse, Access access, Admission admission, AuditListener audit, StreamHandler<Q> handler)
      implements Rpc<Q> {
    public void call(Q request, Caller caller, StreamReply<Encoded> reply) {
      admission.admit(
          access,
          caller,
          known -> answer(request, known, reply),
          (known, why) -> {
            audit.refused(new AuditListener.Asked(name, request, known), why);
            reply.refuse(why);
          });
    }

    private void answer(Q request, Caller known, StreamReply<Encoded> reply) {
      reply.admitted(known.login());
      if (audit == AuditListener.NONE) {
        handler.call(request, known, reply);
        return;
      }
      StreamReply<Encoded> audited =
          new AuditedStream(audit, new AuditListener.Asked(name, request, known), reply);
      try {
        handler.call(request, known, audited);
      } catch (EtcdException refusal) {
        audited.refuse(refusal);
      }
    }
  }

  /// A bidirectional stream. A watcher's permissions are checked at its creation and whenever permissions change.
  record Watch(String name, Parse<WatchRequest> parse, Admission admission, AuditListener audit, WatchHub hub)
      implements Rpc<WatchRequest> {
    /// @param outlet see [WatchHub#open]
    public WatchSession open(Runnable outlet) {
      return hub.openForClient(outlet);
    }

    /// Asks `session` for a watcher, then gives `done` the caller's login, at once or on the caller's loop.
    public void create(WatchSession session, WatchCreateRequest request, Caller caller, Consumer<Login> done) {
      admission.admit(
          Access.BY_CONTENT,
          caller,
          known -> {
            AuditListener.Asked asked = new AuditListener.Asked(name, request, known);
            session.create(request, known.login(), forbidden -> audit.refused(asked, forbidden));
            done.accept(known.login());
          },
          (known, refusal) -> {
            audit.refused(new AuditListener.Asked(name, request, known), refusal);
            session.refuse(refusal);
            done.accept(known.login());
          });
    }
  }
}

package dev.kvorum.ctl;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.client.rpc.CallOptions;
import dev.kvorum.client.rpc.CallStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// `lease keep-alive`: renews a lease each third of its time, through failures of members, until it is gone.
final class LeaseKeepAlive {
  private static final long AGAIN_MILLIS = 500;
  private static final long ATTEMPT_NANOS_MIN = TimeUnit.SECONDS.toNanos(1);
  /// The TTL that is assumed until a member has reported one.
  private static final long FIRST_SECONDS = 5;
  private static final String UNRENEWED =
      "no server has answered a renewal within the lease's TTL; the lease may still exist, but is no longer renewed";
  private static final CallOptions NOT_RESUMED = new CallOptions(null, Map.of("kvorum-resumes", "false"));

  private final Session session;
  private final long id;
  private long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(FIRST_SECONDS);

  private LeaseKeepAlive(Session session, long id) {
    this.session = session;
    this.id = id;
  }

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    if (call.words().size() != 1) {
      throw new ToolException(
          ExitStatus.BAD_ARGUMENTS, "lease keep-alive command needs lease ID as argument");
    }
    long id = LeaseCommands.id(call);
    try (Session session = Session.open(call)) {
      LeaseKeepAlive lease = new LeaseKeepAlive(session, id);
      if (call.truth("once")) {
        lease.renewOnce();
        return;
      }
      lease.renewUntilGone();
      if (session.display().format() == Display.Format.SIMPLE) {
        call.out().line("lease " + LeaseCommands.hex(id) + " expired or revoked.");
      }
    }
  }

  private void renewOnce() throws ToolException, WireFormatException, InterruptedException {
    try (CallStream stream = session.stream("Lease/LeaseKeepAlive", NOT_RESUMED)) {
      if (!renew(stream, null)) {
        throw new ToolException(ExitStatus.BAD_CONNECTION, "etcdserver: requested lease not found");
      }
    } catch (CallException e) {
      throw new ToolException(ExitStatus.BAD_CONNECTION, Session.refused(e).text());
    }
  }

  private void renewUntilGone() throws ToolException, WireFormatException, InterruptedException {
    while (System.nanoTime() - deadlineNanos < 0) {
      try (CallStream stream = session.stream("Lease/LeaseKeepAlive", CallOptions.NONE)) {
        while (renew(stream, attemptTimeout())) {
          TimeUnit.NANOSECONDS.sleep((deadlineNanos - System.nanoTime()) / 3);
        }
        return;
      } catch (CallException e) {
        session.log(Session.refused(e));
        if (Session.isFinal(e) && !session.calls().renewToken(e.text())) {
          return;
        }
        TimeUnit.MILLISECONDS.sleep(AGAIN_MILLIS);
      }
    }
    // etcdctl goes on to print "expired or revoked.", although no server has said so
    session.log(new ToolException(ExitStatus.ERROR, UNRENEWED));
  }

  /// Half of the lease's remaining time, so that a frozen member leaves time to try another.
  private Duration attemptTimeout() {
    return Duration.ofNanos(Math.max(ATTEMPT_NANOS_MIN, (deadlineNanos - System.nanoTime()) / 2));
  }

  /// @param timeout for the response; null for none
  /// @return false when the lease is gone
  private boolean renew(CallStream stream, @Nullable Duration timeout)
      throws CallException, ToolException, WireFormatException, InterruptedException {
    stream.send(LeaseCommands.request(id).toByteArray());
    byte[] next = timeout == null ? stream.next() : stream.next(timeout);
    if (next == null) {
      throw new CallException(GrpcCode.UNAVAILABLE, "the server ended the stream without a response", true);
    }
    Message answer = new Message(next);
    long seconds = answer.number(Pb.LeaseKeepAliveResponse.TTL);
    if (seconds <= 0) {
      return false;
    }
    deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    show(answer, seconds);
    return true;
  }

  private void show(Message answer, long seconds) throws ToolException, WireFormatException {
    Display display = session.display();
    switch (display.format()) {
      case SIMPLE -> display.out().line("lease " + LeaseCommands.hex(id) + " keepalived with TTL(" + seconds + ")");
      case FIELDS -> LeaseCommands.showFields(display.fields(), answer);
      case JSON ->
          LeaseCommands.begin(display, answer)
              .number("ID", answer.number(Pb.LeaseKeepAliveResponse.ID))
              .number("TTL", seconds)
              .end('}')
              .line();
      default -> LeaseCommands.showHeader(display, answer);
    }
    display.out().flush();
  }
}

package dev.kvorum.ctl;

import dev.kvorum.api.GrpcCode;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Bytes;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.rpc.CallException;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;

/// A command that needs several requests. It uses the Java client, which implements locks, elections and failover.
interface Recipe {
  /// For each request with all its repeats.
  Duration PATIENCE = Duration.ofSeconds(15);

  String INTERRUPTED = "context canceled";

  void run(Etcd etcd) throws ToolException, IOException, InterruptedException;

  /// Runs it over the session's connections, and says failures as other commands do.
  static void perform(Session session, Recipe recipe) throws ToolException, IOException {
    try (Etcd etcd = Etcd.over(session.calls(), PATIENCE)) {
      session.awaitFirstConnection(ExitStatus.ERROR);
      recipe.run(etcd);
    } catch (RequestException e) {
      throw failure(e);
    } catch (InterruptedException e) {
      throw new ToolException(ExitStatus.ERROR, INTERRUPTED);
    }
  }

  static ToolException failure(RequestException e) {
    for (Throwable cause = e.getCause(); cause != null; cause = cause.getCause()) {
      if (cause instanceof CallException refusal) {
        return Session.refused(refusal);
      }
    }
    return new ToolException(ExitStatus.ERROR, e.code() == GrpcCode.CANCELED ? INTERRUPTED : e.text());
  }

  /// A name as the client takes it, which writes it in UTF-8.
  static String name(String word) throws ToolException {
    if (!Arrays.equals(NativeText.encode(word), word.getBytes(StandardCharsets.UTF_8))) {
      throw new ArgumentsException("the name has to be UTF-8");
    }
    return word;
  }

  /// Shows a key that was written for what this process holds.
  static void showKey(Session session, Bytes key) throws ToolException, IOException, InterruptedException {
    ProtoWriter request = new ProtoWriter(64);
    request.bytes(Pb.RangeRequest.KEY, key.toByteArray());
    Message answer = session.ask("KV/Range", request);
    if (answer.messages(Pb.RangeResponse.KVS).isEmpty()) {
      throw new ToolException(ExitStatus.ERROR, "lock lost on init");
    }
    GetCommand.show(session.display(), answer);
    session.display().out().flush();
  }
}

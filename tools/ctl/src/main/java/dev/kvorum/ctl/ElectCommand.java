package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.Etcd;
import dev.kvorum.client.KeyValue;
import dev.kvorum.client.Leaders;
import dev.kvorum.client.Leadership;
import dev.kvorum.client.Lease;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;

/// `elect`: campaigns and leads until interrupted, or observes the leader.
final class ElectCommand {
  private static final Duration TTL = Duration.ofSeconds(60);

  private ElectCommand() {}

  static void run(Invocation call) throws ToolException, IOException {
    List<String> words = call.words();
    boolean isListening = call.truth("listen");
    if (words.isEmpty() || words.size() > 2) {
      throw new ArgumentsException("elect takes one election name argument and an optional proposal argument");
    }
    if (words.size() == 1 && !isListening) {
      throw new ArgumentsException("no proposal argument but -l not set");
    }
    if (words.size() == 2 && isListening) {
      throw new ArgumentsException("proposal given but -l is set");
    }
    String name = Recipe.name(words.getFirst());
    try (Session session = Session.open(call);
        Interruption _ = Interruption.reachesThisThread()) {
      if (isListening) {
        Recipe.perform(session, etcd -> listen(session, etcd, name));
      } else {
        String proposal = Recipe.name(words.get(1));
        Recipe.perform(session, etcd -> lead(session, etcd, name, proposal));
      }
    }
  }

  private static void lead(Session session, Etcd etcd, String name, String proposal)
      throws ToolException, IOException, InterruptedException {
    Lease lease = etcd.leases().keep(TTL);
    try {
      Leadership leadership = etcd.election(name).campaign(lease, proposal);
      Recipe.showKey(session, leadership.key());
      try {
        leadership.lost().get();
        throw new ToolException(ExitStatus.ERROR, "elect: session expired");
      } catch (InterruptedException wanted) {
        // this is how it ends
      }
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    } finally {
      Thread.interrupted(); // clear the handled interrupt; a second one may end the clean-up
      lease.close();
    }
  }

  private static void listen(Session session, Etcd etcd, String name) throws ToolException, IOException {
    try (Leaders leaders = etcd.election(name).observe()) {
      while (true) {
        KeyValue leader = leaders.next();
        ProtoWriter request = new ProtoWriter(64);
        request.bytes(Pb.RangeRequest.KEY, leader.key().toByteArray());
        Message answer = session.ask("KV/Range", request); // not at the key's revision, which may be compacted
        if (answer.message(Pb.RangeResponse.KVS).number(Pb.KeyValue.MOD_REVISION) != leader.modRevision()) {
          continue; // the key has changed since, and the observer reports that next
        }
        ProtoWriter shown = new ProtoWriter(128); // there is no count of leaders
        shown.splice(Pb.RangeResponse.HEADER, answer.header().content());
        shown.splice(Pb.RangeResponse.KVS, answer.message(Pb.RangeResponse.KVS).content());
        GetCommand.show(session.display(), new Message(shown.toByteArray()));
        session.display().out().flush();
      }
    } catch (InterruptedException wanted) {
      // this is how it ends
    }
  }
}

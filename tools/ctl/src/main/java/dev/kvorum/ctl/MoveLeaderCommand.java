package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.BadValueException;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import java.io.IOException;

/// `move-leader`: has the leader hand over to another member. Only the leader does that, so it is looked for first.
final class MoveLeaderCommand {
  private MoveLeaderCommand() {}

  static void run(Invocation call) throws ToolException, IOException, InterruptedException {
    if (call.words().size() != 1) {
      throw new ArgumentsException("move-leader command needs 1 argument");
    }
    long to;
    try {
      to = GoText.unsigned(call.words().getFirst(), 16);
    } catch (BadValueException e) {
      throw new ArgumentsException(String.valueOf(e.getMessage()));
    }
    try (Session cluster = Session.open(call)) {
      for (String endpoint : cluster.endpoints()) {
        try (Session member = cluster.to(endpoint)) {
          Message status = member.ask("Maintenance/Status", new ProtoWriter(0));
          long leader = status.number(Pb.StatusResponse.LEADER);
          if (status.header().number(Pb.ResponseHeader.MEMBER_ID) == leader) {
            handOver(member, leader, to);
            return;
          }
        }
      }
      throw new ArgumentsException("no leader endpoint given at [" + String.join(" ", cluster.endpoints()) + "]");
    }
  }

  private static void handOver(Session leader, long from, long to)
      throws ToolException, IOException, InterruptedException {
    ProtoWriter request = new ProtoWriter(16);
    request.number(Pb.MoveLeaderRequest.TARGET_ID, to);
    Message answer = leader.ask("Maintenance/MoveLeader", request);
    Display display = leader.display();
    if (display.format() == Display.Format.SIMPLE) {
      display.out()
          .line("Leadership transferred from " + Long.toHexString(from) + " to " + Long.toHexString(to));
    } else {
      display.whole(Shape.BARE, answer);
    }
  }
}

package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.BadValueException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;

/// `compaction`.
final class CompactionCommand {
  private CompactionCommand() {}

  static void run(Invocation call) throws ToolException, InterruptedException {
    if (call.words().size() != 1) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, "compaction command needs 1 argument");
    }
    long revision;
    try {
      revision = GoText.number(call.words().getFirst(), 10);
    } catch (BadValueException e) {
      throw new ToolException(ExitStatus.ERROR, String.valueOf(e.getMessage()));
    }
    ProtoWriter request = new ProtoWriter(16);
    request.number(Pb.CompactionRequest.REVISION, revision);
    request.flag(Pb.CompactionRequest.PHYSICAL, call.truth("physical"));
    try (Session session = Session.open(call)) {
      session.ask("KV/Compact", request);
    }
    call.out().line("compacted revision " + revision);
  }
}

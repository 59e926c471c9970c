package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.Output;
import dev.kvorum.cli.ToolException;
import dev.kvorum.env.NativeText;
import java.io.IOException;
import java.time.Duration;

/// The keys that `check` writes: under a prefix that must be empty before, and is again afterwards.
final class TrialKeys {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  private final Invocation call;
  private final Session session;
  private final String prefix;
  private final KeyRange range;

  TrialKeys(Invocation call, Session session) {
    this.call = call;
    this.session = session;
    this.prefix = call.text("prefix");
    this.range = KeyRange.prefix(NativeText.encode(prefix));
  }

  byte[] prefix() {
    return NativeText.encode(prefix);
  }

  /// @param quote what stands around the advice
  void requireNone(String quote) throws ToolException, IOException, InterruptedException {
    ProtoWriter request = request();
    request.number(Pb.RangeRequest.LIMIT, 1);
    if (!session.askWithin(PATIENCE, "KV/Range", request).messages(Pb.RangeResponse.KVS).isEmpty()) {
      String advice = quote + "etcdctl del --prefix " + prefix + quote;
      throw new ToolException(
          ExitStatus.INVALID_INPUT, "prefix " + GoText.quote(prefix) + " has keys. Delete with " + advice + " first");
    }
  }

  private ProtoWriter request() {
    ProtoWriter request = new ProtoWriter(64);
    request.bytes(Pb.RangeRequest.KEY, range.key());
    request.bytes(Pb.RangeRequest.RANGE_END, range.end());
    return request;
  }

  /// Deletes them and, if the flags want that, gives their space back.
  void remove() throws ToolException, IOException, InterruptedException {
    long revision =
        session.askWithin(PATIENCE, "KV/DeleteRange", request()).header().number(Pb.ResponseHeader.REVISION);
    Output out = call.out();
    if (call.truth("auto-compact")) {
      out.line("Compacting with revision " + revision).flush();
      ProtoWriter compaction = new ProtoWriter(16);
      compaction.number(Pb.CompactionRequest.REVISION, revision);
      compaction.flag(Pb.CompactionRequest.PHYSICAL, true);
      session.askWithin(PATIENCE, "KV/Compact", compaction);
      out.line("Compacted with revision " + revision).flush();
    }
    if (call.truth("auto-defrag")) {
      for (String endpoint : session.endpoints()) {
        out.line("Defragmenting " + GoText.quote(endpoint)).flush();
        try (Session member = session.to(endpoint)) {
          member.askWithin(PATIENCE, "Maintenance/Defragment", new ProtoWriter(0));
        }
        out.line("Defragmented " + GoText.quote(endpoint)).flush();
      }
    }
  }
}

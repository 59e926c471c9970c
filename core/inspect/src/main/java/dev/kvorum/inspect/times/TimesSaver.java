package dev.kvorum.inspect.times;

import dev.kvorum.member.MemberView;
import java.util.concurrent.TimeUnit;

/// Passes changed spans to the [TimesFile] on the disk loop, one write at a time. Owned by the apply loop.
final class TimesSaver {
  /// A member that is always behind gets better times from its peers in each second. Replacing the file as often would
  /// slow it down further.
  private static final long REPLACEMENT_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final MemberView local;
  private final TimesFile file;
  private SpanList saved;
  private boolean isWriting;
  private long nextReplacementNanos;

  /// Reads the file.
  TimesSaver(MemberView local) {
    this.local = local;
    this.file =
        new TimesFile(local.world().disk(), local.config().revisionTimesFile(), local.clusterId(), local.memberId());
    this.saved = file.load();
    this.nextReplacementNanos = local.world().clock().nanos();
  }

  /// The spans that were loaded, or last given to the disk loop.
  SpanList saved() {
    return saved;
  }

  /// May leave the spans to a later call, so call it regularly.
  void save(SpanList spans) {
    if (spans == saved || isWriting) {
      return;
    }
    if (saved.size() > 0 && !spans.continues(saved)) {
      long nowNanos = local.world().clock().nanos();
      if (nowNanos - nextReplacementNanos < 0) {
        return;
      }
      nextReplacementNanos = nowNanos + REPLACEMENT_PAUSE_NANOS;
    }
    saved = spans;
    isWriting = true;
    local.storage().diskLoop().execute(() -> write(spans));
  }

  /// On the disk loop.
  private void write(SpanList spans) {
    file.save(spans);
    local.loop().executeLazily(() -> isWriting = false);
  }
}

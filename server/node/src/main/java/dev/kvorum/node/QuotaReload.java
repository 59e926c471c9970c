package dev.kvorum.node;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.Extension;
import dev.kvorum.member.MemberView;
import dev.kvorum.member.quota.PrefixQuota;
import dev.kvorum.member.quota.QuotaStatus;
import java.io.IOException;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps the quotas of a member up to date with their file, and logs which prefixes are full.
///
/// A file that is being saved can be missing, empty, or valid but incomplete. So a change counts only once two readings
/// in a row agree. The file is read by its name each time, which follows the symbolic links that Kubernetes replaces.
///
/// The apply loop keeps the time, and one worker at a time reads.
final class QuotaReload implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger(QuotaReload.class);
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final MemberView local;
  private final QuotaSource source;
  private List<PrefixQuota> inForce = List.of();
  private Reading previous;
  private Set<Bytes> full = Set.of();

  /// @param error empty if the file is valid
  private record Reading(List<PrefixQuota> quotas, String error) {}

  /// @param first what `source` said before the member was opened
  QuotaReload(MemberView local, QuotaSource source, List<PrefixQuota> first) {
    this.local = local;
    this.source = source;
    this.previous = new Reading(first, "");
    set(first);
  }

  @Override
  public void start() {
    local.loop().schedule(INTERVAL_NANOS, this::submit);
  }

  private void submit() {
    try {
      local.world().loops().workers().execute(this::look);
    } catch (RejectedExecutionException busy) {
      start();
    }
  }

  private void look() {
    try {
      Reading now = read();
      if (now.equals(previous)) {
        accept(now);
      }
      previous = now;
      logFullPrefixes();
    } finally {
      local.loop().execute(this::start);
    }
  }

  private Reading read() {
    try {
      return new Reading(source.read(), "");
    } catch (IOException e) {
      return new Reading(List.of(), String.valueOf(e.getMessage()));
    }
  }

  private void accept(Reading reading) {
    String before = local.quotas().fileError();
    if (reading.error().isEmpty()) {
      if (!before.isEmpty() || !reading.quotas().equals(inForce)) {
        set(reading.quotas());
      }
    } else if (!reading.error().equals(before)) {
      LOG.atWarn().addKeyValue("error", reading.error()).log("failed to reload the quotas; the old quotas stay");
    }
    local.quotas().setFileError(reading.error());
  }

  private void set(List<PrefixQuota> quotas) {
    inForce = quotas;
    local.quotas().set(quotas);
    LOG.atInfo().addKeyValue("quotas", quotas.size()).log("loaded the quotas");
  }

  private void logFullPrefixes() {
    Set<Bytes> now = new HashSet<>();
    for (QuotaStatus status : local.quotas().status()) {
      PrefixQuota quota = status.quota();
      if ((status.isExceeded() || status.isRefusing()) && now.add(quota.prefix()) && !full.contains(quota.prefix())) {
        LOG.atWarn()
            .addKeyValue("prefix", quota.label())
            .addKeyValue("bytes", status.used().bytes())
            .addKeyValue("max-bytes", quota.bytesMax())
            .addKeyValue("keys", status.used().keys())
            .addKeyValue("max-keys", quota.keysMax())
            .log(status.isRefusing() ? "a quota refuses writes" : "a prefix is above its quota");
      }
    }
    full = now;
  }
}

package dev.kvorum.member.bootstrap;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.raft.Entry;
import dev.kvorum.raft.EntryType;
import dev.kvorum.state.RequestCodec;
import dev.kvorum.state.request.Request;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Checks the entries that a start will replay, before anything on disk is changed. An unreadable entry then stops the
/// start without side effects.
///
/// @param walDir for error messages
/// @param entries those after `applied` will be applied
/// @param applied the last entry that the db holds
record LogToReplay(Path walDir, List<Entry> entries, long applied) {
  private static final Logger LOG = LoggerFactory.getLogger(LogToReplay.class);

  /// @throws StartupException when an entry cannot be decoded
  void requireReadable() throws StartupException {
    int legacy = 0;
    for (Entry entry : entries) {
      if (entry.index() <= applied) {
        continue;
      }
      Request request = requestOf(entry);
      legacy += request instanceof Request.LegacyV2 ? 1 : 0;
    }
    if (legacy > 0) {
      LOG.atInfo().addKeyValue("requests", legacy).log("dropping legacy v2 WAL requests");
    }
  }

  private @Nullable Request requestOf(Entry entry) throws StartupException {
    if (entry.type() != EntryType.NORMAL || entry.data().isEmpty()) {
      return null;
    }
    try {
      return RequestCodec.decode(entry.data().array()).request();
    } catch (WireFormatException e) {
      throw new StartupException("entry %d of the log in %s: %s".formatted(entry.index(), walDir, e.getMessage()));
    }
  }
}

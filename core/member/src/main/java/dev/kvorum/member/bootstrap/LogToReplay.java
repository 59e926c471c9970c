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

/// What a start is about to apply of a log: looked through before anything on disk is changed, so that one that cannot
/// be read stops the start with everything as it was.
///
/// @param walDir where the log lies, for people
/// @param entries of which those behind `applied` will be applied
/// @param applied the last entry that the db holds
record LogToReplay(Path walDir, List<Entry> entries, long applied) {
  private static final Logger LOG = LoggerFactory.getLogger(LogToReplay.class);

  /// @throws StartupException when an entry is none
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

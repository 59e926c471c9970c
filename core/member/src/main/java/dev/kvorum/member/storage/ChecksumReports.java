package dev.kvorum.member.storage;

import dev.kvorum.bolt.Checksums;
import dev.kvorum.env.CorruptionException;
import dev.kvorum.member.host.Damage;
import java.io.IOException;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Quarantines the member when a page of the database does not match its checksum.
public record ChecksumReports(Path checksumFile, Damage damage) implements Checksums.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(ChecksumReports.class);

  @Override
  public void damaged(CorruptionException finding) {
    damage.found(String.valueOf(finding.getMessage()));
  }

  @Override
  public void notSaved(IOException failure) {
    LOG.atWarn()
        .addKeyValue("path", checksumFile.toString())
        .addKeyValue("error", failure.getMessage())
        .log("failed to save checksums; the next start may not be able to verify the database");
  }
}

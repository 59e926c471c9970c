package dev.kvorum.utl;

import dev.kvorum.cli.CommandReference;
import java.io.IOException;
import org.junit.jupiter.api.Test;

class EtcdutlReferenceTest {
  private static final String INTRODUCTION =
      """
      `etcdutl` works on snapshots, backups and the data directories of stopped members. Only Kvorum's `etcdutl` has \
      `backup` and `recover`.

      A *timeline* is one cluster's line of snapshots and log in the [continuous backup](../operating/backup.md). \
      Flags and output call it `history`.
      """;

  @Test
  void thePageIsUpToDate() throws IOException {
    CommandReference.of(Commands.TOOL, INTRODUCTION).check();
  }
}

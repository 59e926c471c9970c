package dev.kvorum.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.MemoryBudget;
import dev.kvorum.member.request.MemoryPlan.Part;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Several servers in one process, each a cluster of its own.
class SeveralServersTest {
  private static final int COUNT = 3;

  private final List<EtcdServer> servers = new ArrayList<>();

  @TempDir Path directory;

  @BeforeEach
  void start() throws Exception {
    for (int i = 0; i < COUNT; i++) {
      servers.add(TestServer.start(directory.resolve("server" + i)));
    }
  }

  @AfterEach
  void stop() {
    servers.forEach(EtcdServer::stop);
  }

  @Test
  void eachServesWhatItWasGiven() throws Exception {
    for (int i = 0; i < COUNT; i++) {
      for (int put = 0; put <= i; put++) {
        TestServer.put(servers.get(i).member(), Bytes.utf8("key"), Bytes.EMPTY);
      }
    }
    assertThat(servers).extracting(server -> server.member().currentRevision()).containsExactly(2L, 3L, 4L);
  }

  @Test
  void allShareOneCeilingOfMemoryAndWhoStopsLeavesTheOthersHisPart() {
    MemoryBudget memory = servers.getFirst().member().memory();
    assertThat(servers).allSatisfy(server -> assertThat(server.member().memory()).isSameAs(memory));
    assertThat(memory.share(Part.REQUESTS)).isEqualTo(memory.limitBytes() / COUNT);
    servers.removeLast().stop();
    assertThat(memory.share(Part.REQUESTS)).isEqualTo(memory.limitBytes() / (COUNT - 1));
  }

  /// Else the second server would find the port of the failpoints taken by the first.
  @Test
  void whatBelongsToTheProcessIsMadeOnce() throws IOException {
    assertThat(SharedResources.ofThisProcess()).isSameAs(SharedResources.ofThisProcess());
    assertThat(servers.getFirst().member().memory()).isSameAs(SharedResources.ofThisProcess().budget());
  }
}

package dev.kvorum.inspect.keyspace;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.SearchRequest;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Disks;
import dev.kvorum.member.SteppedClock;
import dev.kvorum.state.RequestHeader;
import dev.kvorum.state.StateMachine;
import dev.kvorum.state.StateOptions;
import dev.kvorum.state.keys.KeyRange;
import dev.kvorum.state.keys.KvView;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SearchPageTest {
  @TempDir Path directory;

  @Test
  void aTimeoutNamesTheKey() {
    assertThatThrownBy(() -> searchSlowly("/big\n")).hasMessageEndingWith("(key \"/big\\n\")");
  }

  @Test
  void aTimeoutShortensALongKey() {
    assertThatThrownBy(() -> searchSlowly("k".repeat(100_000)))
        .hasMessageEndingWith("(key \"" + "k".repeat(256) + "\"...)");
  }

  private void searchSlowly(String key) throws IOException {
    SearchRequest request =
        SearchRequest.newBuilder().setPattern(ByteString.copyFromUtf8("a+")).setIsRegex(true).setInValues(true).build();
    Request put = new Request.Put(Bytes.utf8(key), Bytes.utf8("a".repeat(100_000)), 0, false, false, false);
    try (var state = StateMachine.open(Disks.ofThisMachine(), directory.resolve("db"), StateOptions.defaults())) {
      state.applier().apply(1, 1, new RequestHeader(1, "", 0), put, true);
      state.keys().publish();
      try (KvView view = state.view()) {
        new SearchPage(request, new SteppedClock(TimeUnit.SECONDS.toNanos(1))).read(view, List.of(KeyRange.all()));
      }
    }
  }
}

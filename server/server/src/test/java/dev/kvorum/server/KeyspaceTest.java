package dev.kvorum.server;

import static dev.kvorum.server.InspectedServer.bytes;
import static dev.kvorum.server.InspectedServer.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.kvorum.api.inspectpb.AccessRequest;
import dev.kvorum.api.inspectpb.AccessResponse;
import dev.kvorum.api.inspectpb.KeyInterval;
import dev.kvorum.api.inspectpb.KeyVersion;
import dev.kvorum.api.inspectpb.KeyspaceGrpc;
import dev.kvorum.api.inspectpb.Match;
import dev.kvorum.api.inspectpb.SearchRequest;
import dev.kvorum.api.inspectpb.SearchResponse;
import dev.kvorum.api.inspectpb.UsageRequest;
import dev.kvorum.api.inspectpb.VersionsRequest;
import dev.kvorum.api.inspectpb.VersionsResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyspaceTest {
  @AutoClose private InspectedServer server;
  private KeyspaceGrpc.KeyspaceBlockingStub keyspace;

  @BeforeEach
  void start(@TempDir Path directory) throws Exception {
    server = new InspectedServer(directory);
    keyspace = KeyspaceGrpc.newBlockingStub(server.root);
  }

  private static SearchRequest.Builder search(String pattern) {
    return SearchRequest.newBuilder().setPattern(ByteString.copyFromUtf8(pattern));
  }

  private List<Match> matches(SearchRequest.Builder request) {
    List<Match> all = new ArrayList<>();
    do {
      SearchResponse page = keyspace.search(request.build());
      all.addAll(page.getMatchesList());
      request.setStart(page.getNext());
    } while (!request.getStart().isEmpty());
    return all;
  }

  private List<String> keys(SearchRequest.Builder request) {
    return matches(request).stream().map(match -> text(match.getKey())).toList();
  }

  @Test
  void aSearchFindsLiveKeysAndCurrentValuesThatTheUserMayRead() {
    List.of("/a/web", "/a/WEB-2", "/a/web-3", "/a/x", "/b/web").forEach(key -> server.put(key, "old"));
    server.put("/a/x", "web");
    server.delete("/a/web-3", "");

    assertThat(keys(search("web").setLimit(1))).containsExactly("/a/web", "/b/web");
    assertThat(keys(search("web").setIgnoreCase(true).setPrefix(bytes("/a/")))).containsExactly("/a/WEB-2", "/a/web");
    assertThat(keys(search("-\\d$").setIsRegex(true))).containsExactly("/a/WEB-2");
    assertThat(keys(search("old").setInValues(true))).containsExactly("/a/WEB-2", "/a/web", "/b/web");

    server.addReader(Map.of("/a/web", ""));
    keyspace = KeyspaceGrpc.newBlockingStub(server.signIn("reader"));

    assertThat(keys(search("old").setInValues(true))).containsExactly("/a/web");
    SearchResponse page = keyspace.search(search("/").setLimit(1).build());
    assertThat(List.of(page.getTotalKeys(), page.getSearchedKeys())).containsOnly(1L);
    assertThat(page.getNext()).isEmpty();
    assertThat(keyspace.access(AccessRequest.getDefaultInstance()).toBuilder().clearHeader().build())
        .isEqualTo(
            AccessResponse.newBuilder()
                .setAuthEnabled(true)
                .setUser("reader")
                .addReadable(KeyInterval.newBuilder().setKey(bytes("/a/web")).setRangeEnd(bytes("/a/web\0")))
                .build());
  }

  @Test
  void answersStaySmallWithLargeKeysAndValues() {
    String euros = text(ByteString.copyFromUtf8("€".repeat(250_000)));
    server.put("z", euros + "needle" + euros);
    List.of("a", "b", "c", "d", "e").forEach(name -> server.put(name + "x".repeat(1_000_000), ""));

    Match match = matches(search("needle").setInValues(true)).getFirst();
    assertThat(match.getExcerpt().toStringUtf8()).matches("€{14}needle€{50}");
    assertThat(text(match.getExcerpt().substring(match.getMatchStart(), match.getMatchEnd()))).isEqualTo("needle");
    assertThat(match.getValueBytes()).isEqualTo(1_500_006);
    assertThat(matches(search("x"))).hasSize(5); // the client takes 4 MiB at most
    assertThat(keyspace.usage(UsageRequest.getDefaultInstance()).getChildrenCount()).isEqualTo(1);
    assertThat(keyspace.usage(UsageRequest.newBuilder().setOrder(UsageRequest.Order.BYTES).build()).getChildrenList())
        .extracting(child -> (char) child.getKey().byteAt(0))
        .containsExactly('z', 'a');
  }

  @Test
  void versionsReachAcrossDeletionsAndEndAtTheCompaction() {
    server.put("k", "1");
    server.put("k", "22");
    server.delete("k", "");
    server.put("k", "333");
    server.compact(3);
    VersionsRequest.Builder request = VersionsRequest.newBuilder().setKey(bytes("k")).setLimit(2);

    VersionsResponse first = keyspace.versions(request.build());
    VersionsResponse second = keyspace.versions(request.setBeforeRevision(4).build());

    assertThat(first.getVersionsList())
        .allMatch(KeyVersion::hasTime)
        .map(version -> version.toBuilder().clearTime().build())
        .containsExactly(
            KeyVersion.newBuilder().setRevision(5).setValueBytes(3).build(),
            KeyVersion.newBuilder().setRevision(4).setIsDeletion(true).build());
    assertThat(second.getVersionsList())
        .map(version -> version.toBuilder().clearTime().build())
        .containsExactly(KeyVersion.newBuilder().setRevision(3).setValueBytes(2).build());
    assertThat(List.of(first.getMore(), second.getMore())).containsExactly(true, false);
  }

  @Test
  void badRequestsAreExplainedAndTheMemberServesOn() {
    assertThatThrownBy(() -> keys(search("k").setLimit(1_001)))
        .hasMessage("INVALID_ARGUMENT: etcdserver: limit must be between 1 and 1000, not 1001");
    assertThatThrownBy(() -> keys(search(""))).hasMessageContaining("1 to 1024 bytes");
    assertThatThrownBy(() -> keys(search("(a").setIsRegex(true))).hasMessageContaining("missing closing )");
    assertThatThrownBy(() -> keyspace.usage(UsageRequest.newBuilder().setDelimiter(bytes("::")).build()))
        .hasMessageContaining("one byte");
    assertThatThrownBy(() -> keyspace.usage(UsageRequest.newBuilder().setOrderValue(9).build()))
        .hasMessageContaining("unknown order 9");

    server.put("k", "");
    assertThat(keys(search("k"))).containsExactly("k");
  }
}

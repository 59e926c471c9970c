package dev.kvorum.server;

import static dev.kvorum.server.InspectedServer.bytes;
import static dev.kvorum.server.InspectedServer.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.inspectpb.ChangesRequest;
import dev.kvorum.api.inspectpb.ChangesResponse;
import dev.kvorum.api.inspectpb.DifferencesRequest;
import dev.kvorum.api.inspectpb.DifferencesResponse;
import dev.kvorum.api.inspectpb.KeyspaceGrpc;
import dev.kvorum.api.inspectpb.RevisionChanges;
import dev.kvorum.api.inspectpb.SearchRequest;
import dev.kvorum.api.inspectpb.TimesRequest;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// The calls `Changes`, `Differences` and `Times`, and the search for deleted keys.
class PrefixHistoryTest {
  @AutoClose private InspectedServer server;
  private KeyspaceGrpc.KeyspaceBlockingStub keyspace;

  @BeforeEach
  void writeRevisions2To8(@TempDir Path directory) throws Exception {
    server = new InspectedServer(directory);
    keyspace = KeyspaceGrpc.newBlockingStub(server.root);
    server.put("/a/1", "one");
    server.put("/a/2", "two");
    server.put("/b", "other");
    server.put("/a/1", "changed");
    server.delete("/a/", "/a0");
    server.put("/a/1", "again");
    server.put("/a/3", "three");
  }

  private static String describe(RevisionChanges changes) {
    List<String> keys = changes.getKeysList().stream().map(key -> key.getKind() + " " + text(key.getKey())).toList();
    return changes.getRevision() + " " + keys;
  }

  private List<String> changes(int limit) {
    ChangesRequest.Builder request = ChangesRequest.newBuilder().setPrefix(bytes("/a/")).setLimit(limit);
    List<String> all = new ArrayList<>();
    ChangesResponse page;
    do {
      page = keyspace.changes(request.build());
      for (RevisionChanges changes : page.getRevisionsList()) {
        all.add(describe(changes));
        request.setBeforeRevision(changes.getRevision());
      }
    } while (page.getMore());
    return all;
  }

  private List<String> differences(long from, long to) {
    DifferencesRequest.Builder request =
        DifferencesRequest.newBuilder()
            .setPrefix(bytes("/a/")).setFromRevision(from).setToRevision(to).setWithCurrent(true).setLimit(1);
    List<String> all = new ArrayList<>();
    do {
      DifferencesResponse page = keyspace.differences(request.build());
      page.getDifferencesList().forEach(each -> all.add(String.join(
          ",", text(each.getKey()), text(each.getBefore().getValue()), text(each.getAfter().getValue()),
          text(each.getCurrent().getValue()))));
      request.setStart(page.getNext());
    } while (!request.getStart().isEmpty());
    return all;
  }

  private List<String> deletedMatches(String pattern, boolean inValues) {
    SearchRequest request =
        SearchRequest.newBuilder().setPattern(bytes(pattern)).setInValues(inValues).setIncludeDeleted(true).build();
    return keyspace.search(request).getMatchesList().stream()
        .filter(match -> match.getIsDeleted())
        .map(match -> text(match.getKey()) + " " + match.getModRevision())
        .toList();
  }

  @Test
  void changesAreListedByRevisionWithDeletedKeysAndTimes() {
    assertThat(changes(100))
        .containsExactly(
            "8 [CREATED /a/3]", "7 [CREATED /a/1]", "6 [DELETED /a/1, DELETED /a/2]", "5 [UPDATED /a/1]",
            "3 [CREATED /a/2]", "2 [CREATED /a/1]")
        .isEqualTo(changes(1))
        .isEqualTo(changes(4));
    ChangesResponse newer = keyspace.changes(ChangesRequest.newBuilder().setAfterRevision(5).build());
    assertThat(newer.getRevisionsList()).hasSize(3).allMatch(RevisionChanges::hasTime);
    assertThat(newer.getRevisions(2).getDeleted()).isEqualTo(2);
    assertThat(newer.getRevisions(2).getValueBytes()).isEqualTo("changedtwo".length());
  }

  @Test
  void differencesHaveTheKeysThatWereWrittenBetweenTwoRevisions() {
    assertThat(differences(4, 5)).containsExactly("/a/1,one,changed,again");
    assertThat(differences(3, 0)).containsExactly("/a/1,one,again,again", "/a/2,two,,", "/a/3,,three,three");
    assertThat(differences(1, 6)).isEmpty();
    assertThat(deletedMatches("/a/", false)).containsExactly("/a/2 6");
    assertThat(deletedMatches("tw", true)).containsExactly("/a/2 6");
  }

  @Test
  void aCompactionLeavesTheLastPutOfEachKey() {
    server.compact(5);
    assertThat(changes(100)).hasSize(5).endsWith("5 [UPDATED /a/1]", "3 [CREATED /a/2]");
    assertThat(deletedMatches("tw", true)).containsExactly("/a/2 6");
    assertThatThrownBy(() -> differences(4, 5)).hasMessageContaining("has been compacted");
    server.compact(6);
    assertThat(deletedMatches("tw", true)).isEmpty();
  }

  @Test
  void aUserSeesNothingOfOtherKeys() {
    server.addReader(Map.of("/a/3", "/a/4"));
    keyspace = KeyspaceGrpc.newBlockingStub(server.signIn("reader"));

    assertThat(changes(1)).containsExactly("8 [CREATED /a/3]");
    assertThat(differences(3, 0)).containsExactly("/a/3,,three,three");
    assertThat(deletedMatches("/a/", false)).isEmpty();
  }

  @Test
  void badRequestsAreRefused() {
    assertThatThrownBy(() -> differences(0, 5)).hasMessageContaining("from_revision must be 1 or more");
    assertThatThrownBy(() -> differences(5, 4)).hasMessageContaining("not above to_revision");
    assertThatThrownBy(() -> differences(5, 9)).hasMessageContaining("future revision");
    assertThatThrownBy(() -> changes(1_001)).hasMessageContaining("limit must be between");
    TimesRequest many = TimesRequest.newBuilder().addAllRevisions(Collections.nCopies(1_001, 2L)).build();
    assertThatThrownBy(() -> keyspace.times(many)).hasMessageContaining("the number of revisions");
    TimesRequest odd = TimesRequest.newBuilder().addAllRevisions(List.of(-1L, 1L, Long.MAX_VALUE)).build();
    assertThat(keyspace.times(odd).getTimesList()).isEmpty();
  }
}

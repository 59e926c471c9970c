package dev.kvorum.healing.succession;

import static dev.kvorum.healing.succession.TestStates.CLUSTER;
import static dev.kvorum.healing.succession.TestStates.RECOVER;
import static dev.kvorum.healing.succession.TestStates.RESTORE;
import static dev.kvorum.healing.succession.TestStates.replies;
import static dev.kvorum.healing.succession.TestStates.running;
import static dev.kvorum.healing.succession.TestStates.urls;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.api.clusterpb.ClusterCommand;
import dev.kvorum.member.bootstrap.BackupAccess;
import dev.kvorum.member.bootstrap.BackupAccess.Timeline;
import java.util.List;
import org.junit.jupiter.api.Test;

/// The survivor has lost its leader 100 s ago.
class TimelineRulesTest {
  private static final long NOW_MILLIS = 1_000_000;
  private static final Timeline OWN = timeline("own", CLUSTER, 1, 200);
  private static final Timeline RESTORED = timeline("restored", 88, 2, 150, "own");

  private static Timeline timeline(String name, long clusterId, long member, long ageSeconds, String... earlier) {
    return new Timeline(
        name, clusterId, 0, 9, 50, NOW_MILLIS - 1_000 * ageSeconds, 60_000, urls(member), List.of(earlier), false,
        false);
  }

  private static TimelineRules rules(ClusterCommand command, List<String> grown, Timeline... timelines) {
    BackupAccess.Listing listing = new BackupAccess.Listing(List.of(timelines), 50);
    BackupEvidence evidence = new BackupEvidence(null, listing, grown, NOW_MILLIS, NOW_MILLIS - 100_000);
    return new TimelineRules(command, new ClusterSurvey(replies(running(1, 3, 3))), evidence);
  }

  private static TimelineRules rules(ClusterCommand command, Timeline... timelines) {
    return rules(command, List.of(), timelines);
  }

  private static void assertAccepted(TimelineRules rules) {
    assertThatCode(rules::requireNoContradiction).doesNotThrowAnyException();
  }

  private static void assertRefused(TimelineRules rules, String why) {
    assertThatThrownBy(rules::requireNoContradiction).hasMessageContaining(why);
  }

  @Test
  void aLaterTimelineIsRefusedUntilItIsContinuedOrIgnored() {
    assertRefused(rules(RECOVER, OWN, RESTORED), "recover --history restored");
    assertRefused(rules(RESTORE, OWN, RESTORED), "restore --history restored");
    assertRefused(rules(RESTORE, OWN, RESTORED), "--ignore-timeline restored");
    TimelineRules continued = rules(RECOVER.toBuilder().setHistory("restored").build(), OWN, RESTORED);
    TimelineRules ignored = rules(RECOVER.toBuilder().addIgnoredTimelines("restored").build(), OWN, RESTORED);
    assertAccepted(continued);
    assertAccepted(ignored);
    assertThat(List.of(continued, ignored)).allMatch(rules -> rules.replacedClusterIds().equals(List.of(88L)));
    assertThat(continued.warnings()).singleElement().asString().startsWith("The timeline own is not continued");
    assertThat(ignored.warnings()).singleElement().asString().startsWith("The timeline restored is not continued");
  }

  @Test
  void anEarlierTimelineAndACloneThatHasEndedAreNoContradiction() {
    assertAccepted(rules(RECOVER, timeline("own", CLUSTER, 1, 200, "first"), timeline("first", 66, 1, 500)));
    assertAccepted(rules(RECOVER, OWN, timeline("clone", 88, 9, 300, "own")));
    assertRefused(rules(RECOVER, OWN, timeline("other site", 88, 9, 150, "own")), "later timeline other site");
  }

  @Test
  void aTimelineThatGrowsIsRefusedUnlessItIsThatOfTheClusterToBeRestored() {
    assertRefused(rules(RECOVER, List.of("own"), OWN), "still being written");
    assertAccepted(rules(RESTORE, List.of("own"), OWN));
    assertRefused(rules(RESTORE, List.of("first"), OWN, timeline("first", 66, 9, 1)), "still being written");
  }

  @Test
  void aMajorityThatHasOutlivedTheCutMustBeSilentForLongerThanAnIdleOne() {
    assertRefused(rules(RECOVER, timeline("own", CLUSTER, 1, 50)), "An idle majority may still serve");
    assertAccepted(rules(RECOVER, timeline("own", CLUSTER, 1, 70)));
  }

  @Test
  void aRestoreIntoAnEmptyClusterNamesTheLastTimelineUnlessThatIsItsSource() {
    Timeline lost = timeline("lost", 66, 1, 500);
    assertThat(rules(RESTORE, lost).warnings()).singleElement().asString().startsWith("The timeline lost is not");
    assertThat(rules(RESTORE.toBuilder().setHistory("lost").build(), lost).warnings()).isEmpty();
  }

  @Test
  void anUnknownNameIsRefused() {
    assertRefused(rules(RECOVER.toBuilder().addIgnoredTimelines("typo").build(), OWN), "does not have");
  }
}

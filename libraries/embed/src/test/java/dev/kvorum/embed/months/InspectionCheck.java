package dev.kvorum.embed.months;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.inspectpb.ReportRequest;
import dev.kvorum.api.inspectpb.ReportResponse;
import dev.kvorum.api.inspectpb.Sample;
import dev.kvorum.api.inspectpb.TimelineRequest;
import dev.kvorum.api.inspectpb.TimelineResponse;
import dev.kvorum.api.inspectpb.TopRequest;
import dev.kvorum.api.inspectpb.TopResponse;
import dev.kvorum.embed.member.ShiftedMember;
import java.time.Duration;
import java.util.List;

/// Checks that `doctor`, the timeline and `top` describe the present, whatever the wall clocks have done.
record InspectionCheck(Cluster cluster) {
  private static final long SAMPLE_MILLIS = 5_000;

  /// Writes a key on each member, and looks for these writes through `asked`.
  void check(ShiftedMember asked, KeyCheck keys) throws Exception {
    cluster.agenda().pass(Duration.ofSeconds(80)); // so that no earlier write is among the last ones
    cluster.members().forEach(keys::write);
    cluster.agenda().pass(Duration.ofSeconds(15));
    checkReport(asked);
    checkTimeline(asked);
    checkTop(asked);
  }

  private void checkReport(ShiftedMember asked) throws Exception {
    ReportResponse report =
        ReportResponse.parseFrom(
            cluster.askAsRoot(asked, "inspectpb.Diagnosis/Report", ReportRequest.getDefaultInstance()));
    assertThat(report.getFindingsList()).isEmpty();
    assertThat(report.getFailuresTolerated()).isEqualTo(1);
  }

  private void checkTimeline(ShiftedMember asked) throws Exception {
    byte[] answer = cluster.askAsRoot(asked, "inspectpb.Diagnosis/Timeline", TimelineRequest.getDefaultInstance());
    List<Sample> samples = TimelineResponse.parseFrom(answer).getSamplesList();
    assertThat(samples).hasSizeBetween(179, 180);
    long lastMillis = samples.getLast().getTimeMillis();
    assertThat(asked.wallMillis() - lastMillis).as("the age of the last sample").isBetween(0L, SAMPLE_MILLIS);
    assertThat(lastMillis - samples.getFirst().getTimeMillis()).isEqualTo((samples.size() - 1) * SAMPLE_MILLIS);
    assertThat(samples.reversed().stream().limit(12).mapToLong(Sample::getWrites).sum()).isBetween(3L, 6L);
  }

  private void checkTop(ShiftedMember asked) throws Exception {
    TopResponse top =
        TopResponse.parseFrom(cluster.askAsRoot(asked, "inspectpb.Activity/Top", TopRequest.getDefaultInstance()));
    assertThat(top.getWindowMillis()).isBetween(60_000L, 70_000L);
    assertThat(top.getMethodsList())
        .filteredOn(row -> row.getName().toStringUtf8().equals("KV/Put"))
        .singleElement()
        .satisfies(puts -> assertThat(puts.getReads() + puts.getWrites()).isBetween(3L, 6L)); // with refused tokens
  }
}

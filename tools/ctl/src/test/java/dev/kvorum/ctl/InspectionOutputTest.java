package dev.kvorum.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.cli.Output;
import java.io.IOException;
import java.io.OutputStream;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Figures that a new, healthy member does not produce.
class InspectionOutputTest {
  @Test
  void theClosingLineHasTheTimeUntilTheQuota() {
    assertThat(new DatabaseSize(2000, 1000, 9000, 100, 3 * 86_400).text())
        .isEqualTo(
            "Database: 2.0 kB (1.0 kB in use), quota 9.0 kB. "
                + "It grows by 100 B an hour and reaches the quota in about 3 days.");
    assertThat(new DatabaseSize(2000, 1000, 0, 100, 0).text()).endsWith("no quota. It grows by 100 B an hour.");
    assertThat(new DatabaseSize(2000, 2000, 2000, 0, 0).text()).endsWith("The quota is reached.");
  }

  private static void addCounts(ProtoWriter answer, int field, long delayed, long refused, long nanos) {
    int counts = answer.open(field);
    answer.number(Pb.DelayCounts.DELAYED, delayed);
    answer.number(Pb.DelayCounts.REFUSED, refused);
    answer.number(Pb.DelayCounts.NANOS, nanos);
    answer.close(counts);
  }

  @Test
  void topBeginsWithTheDelayedClientsAndStillFitsTheScreen() throws IOException {
    ProtoWriter answer = new ProtoWriter(256);
    int noisy = answer.open(Pb.TopResponse.DELAYS);
    answer.text(Pb.ClientDelay.CLIENT, "api\033");
    answer.text(Pb.ClientDelay.RESOURCE, "log");
    addCounts(answer, Pb.ClientDelay.TOTAL, 40, 0, 8_000_000_000L);
    answer.text(Pb.ClientDelay.CONNECTION, "10.0.0.1:7");
    addCounts(answer, Pb.ClientDelay.OF_CONNECTION, 10, 0, 6_000_000_000L);
    answer.close(noisy);
    for (int i = 0; i < 30; i++) {
      int others = answer.open(Pb.TopResponse.DELAYS);
      answer.text(Pb.ClientDelay.RESOURCE, "memory");
      addCounts(answer, Pb.ClientDelay.TOTAL, 0, 3, 0);
      answer.close(others);
    }
    int slow = answer.open(Pb.TopResponse.SLOWEST);
    answer.number(Pb.SlowRequest.DELAY_NANOS, 300_000_000);
    answer.text(Pb.SlowRequest.RESOURCE, "log");
    answer.close(slow);
    Display display = new Display(Display.Format.SIMPLE, false, new Output(OutputStream.nullOutputStream()));

    assertThat(new TopDisplay(new Message(answer.toByteArray()), display).textWithin(23))
        .hasLineCount(23)
        .contains(
            """
            out

            DELAYED  MEAN DELAY  REFUSED  FOR     CLIENT        MOST ON CONNECTION
                 40      200 ms        0  log     "api\\x1b"     10.0.0.1:7 (75%)
                  0           -        3  memory  (all others)
            """)
        .endsWith(" delayed 300 ms for log\n");
  }

  @Test
  void topNamesTheProtectionsThatHaveActed() throws IOException {
    ProtoWriter answer = new ProtoWriter(256);
    for (String name : List.of("request_wait", "spill")) {
      int actions = answer.open(Pb.TopResponse.PROTECTIONS);
      answer.text(Pb.ProtectionActions.PROTECTION, name);
      answer.number(Pb.ProtectionActions.COUNT, name.length());
      answer.close(actions);
    }
    Display display = new Display(Display.Format.SIMPLE, false, new Output(OutputStream.nullOutputStream()));

    assertThat(new TopDisplay(new Message(answer.toByteArray()), display).text())
        .contains("out\nProtections since the start: request_wait 12, spill 5\n");
  }

  @Test
  void topNamesMissingMembersAndFitsTheScreen() throws IOException {
    ProtoWriter answer = new ProtoWriter(256);
    answer.number(2, 10_000);
    for (int i = 0; i < 30; i++) {
      int client = answer.open(5);
      answer.text(1, "host");
      answer.text(2, "ann\033");
      answer.number(3, 25);
      answer.number(8, 50_000_000);
      answer.close(client);
    }
    answer.bytes(8, HexFormat.of().parseHex("ffffffffffffffffff010a"));
    Display display = new Display(Display.Format.SIMPLE, false, new Output(OutputStream.nullOutputStream()));
    assertThat(new TopDisplay(new Message(answer.toByteArray()), display).textWithin(23))
        .hasLineCount(23)
        .contains("Member ffffffffffffffff has not answered", "Member a has not answered", "SLOWEST")
        .containsIgnoringWhitespaces("2.5  0  0  0 B  0 B  2.0 ms  \"ann\\x1b@host\"");
  }
}

package dev.kvorum.bench.neighbours;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.kvorum.bench.neighbours.NeighbourResult.Noisy;
import dev.kvorum.bench.neighbours.NeighbourResult.Quiet;
import dev.kvorum.testing.Arguments;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class NeighboursTest {
  private static final String ALONE = "put=2.000 get=1.000 event=4.000\t0\ttrue\t";
  private static final String BUSY = "2.000\t600\t7\t0\t";

  private static Neighbours.Options parse(String line) {
    List<String> words = Stream.of(line.split(" ")).skip(1).toList();
    return Arguments.read(words, arguments -> Neighbours.Options.parse(Path.of("/repo"), arguments));
  }

  private static NeighbourResult result(String quiet, String noisy) {
    return new NeighbourResult(Quiet.parse(ALONE), Quiet.parse(quiet), Noisy.parse(noisy), 1, 0);
  }

  @Test
  void theOptionsChooseRowsMembersAndFlags() {
    assertThat(parse("neighbours").rows()).containsExactly(Neighbour.values());
    assertThat(parse("neighbours --alone").rows()).doesNotContain(Neighbour.NONE);
    Neighbours.Options options = parse("neighbours --rows large,value-sorts --placement leader --flag -a --flag -b=1");
    assertThat(options.rows()).containsExactly(Neighbour.LARGE, Neighbour.VALUE_SORTS);
    assertThat(options.sizes()).containsExactly(3);
    assertThat(options.ourFlags()).containsExactly("-a", "-b=1");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "neighbours --rows loud",
        "neighbours --rows none --alone",
        "neighbours --placement near",
        "neighbours --placement followers --members 1",
        "neighbours --client-rtt 10",
        "neighbours --flag"
      })
  void invalidOptionsAreRefused(String line) {
    assertThatThrownBy(() -> parse(line)).isInstanceOf(IllegalArgumentException.class);
  }

  @Test
  void aFailedRequestALostLeaseOrNoProgressFailsAGate() {
    assertThat(result(ALONE, BUSY).failedGates()).isEmpty();
    assertThat(result("put=5000.000\t3\tfalse\tput: timed out", "6.000\t0\t9\t1\tEOF").failedGates())
        .containsExactly("3 failed requests of the quiet client", "a lost lease", "no progress of the noisy client");
  }

  @Test
  void eachP99IsComparedWithTheSameCallAloneAndOnTheOtherServer() {
    List<NeighbourResult> ours = List.of(result("put=6.000 get=4.000 event=NaN\t0\ttrue\t", BUSY));
    List<NeighbourResult> other = List.of(result("put=60.000 get=8.000 event=1.000\t0\ttrue\t", "2.000\t200\t0\t0\t"));
    assertThat(ours.getFirst().slowdown()).isEqualTo(4);
    NeighbourTable table = new NeighbourTable();
    table.add(Neighbour.PUTS, ours, other);
    assertThat(table.toString()).contains("| puts | 6.00 / 60.0 = **0.10** |", "| 300 / 100 = **3.00** |");
  }
}

package dev.kvorum.interop.twin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.interop.twin.Activity.Kind;
import dev.kvorum.interop.twin.Frequencies.Count;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrequenciesTest {
  private static final Finding HARM = error(Library.GO, 1, "ResourceExhausted");
  private static final List<Finding> NONE = List.of();

  private static Finding error(Library library, int member, String errorClass) {
    return new Finding(new Activity(library, member, Kind.PUT), new NewError(errorClass, "", List.of(), Duration.ZERO));
  }

  /// Who has the harm: `s` the server, `e` etcd, `b` both, and `-` neither.
  private static Comparison play(char who) {
    List<Finding> harm = List.of(HARM);
    return new Comparison(who == 's' ? harm : NONE, who == 'e' ? harm : NONE, who == 'e' || who == 'b' ? harm : NONE);
  }

  private static String verdict(int playsMax, String plays) {
    Frequencies frequencies = new Frequencies(playsMax);
    while (frequencies.needsAnotherPlay()) {
      frequencies.add(play(plays.charAt(frequencies.plays())));
    }
    return (frequencies.clear().isEmpty() ? "clean after " : "found after ") + frequencies.plays();
  }

  private static Frequencies repeat(Comparison play) {
    Frequencies frequencies = new Frequencies(10);
    while (frequencies.needsAnotherPlay()) {
      frequencies.add(play);
    }
    return frequencies;
  }

  @Test
  void aFirstPlayThatIsNoWorseIsTheOnlyOne() {
    assertThat(List.of("-", "b", "e")).allMatch(plays -> verdict(10, plays).equals("clean after 1"));
  }

  @Test
  void threeMorePlaysOfTenCount() {
    assertThat(verdict(10, "s--s--s---")).isEqualTo("found after 10");
    assertThat(verdict(10, "s--s------")).isEqualTo("clean after 7");
  }

  @Test
  void aSingleHarmCostsFourPlaysAndAnAnswerOfEtcdTwo() {
    assertThat(verdict(10, "s---")).isEqualTo("clean after 4");
    assertThat(verdict(10, "se")).isEqualTo("clean after 2");
  }

  @Test
  void aLeadOfSixEndsThePlays() {
    assertThat(verdict(10, "ssssss")).isEqualTo("found after 6");
    assertThat(verdict(10, "ss-s-sss")).isEqualTo("found after 8");
  }

  @Test
  void aHarmThatEtcdHasTooNeedsALeadOfSix() {
    assertThat(verdict(10, "sssbsbsbs")).isEqualTo("found after 9");
    assertThat(verdict(10, "ssssesss")).isEqualTo("found after 8");
    assertThat(verdict(10, "ssssbbbbb")).isEqualTo("clean after 7");
  }

  @Test
  void withFewPlaysAHarmMustOccurInEach() {
    assertThat(verdict(1, "s")).isEqualTo("found after 1");
    assertThat(verdict(3, "sss")).isEqualTo("found after 3");
    assertThat(verdict(3, "s-")).isEqualTo("clean after 2");
  }

  @Test
  void anotherHarmOfEtcdDoesNotMakeUpForOurs() {
    List<Finding> others =
        List.of(
            error(Library.GO, 1, "DeadlineExceeded"),
            error(Library.GO, 2, HARM.error().errorClass()),
            error(Library.JETCD, 1, HARM.error().errorClass()));
    assertThat(repeat(new Comparison(List.of(HARM), others, others)).clear()).containsExactly(new Count(HARM, 6, 0, 6));
  }

  @Test
  void eachHarmOfTheFirstPlayIsReportedWithItsCounts() {
    Finding rare = error(Library.JETCD, 0, "Unavailable");
    Frequencies frequencies = new Frequencies(10);
    frequencies.add(new Comparison(List.of(HARM, rare), NONE, NONE));
    while (frequencies.needsAnotherPlay()) {
      frequencies.add(play('s'));
    }
    assertThat(frequencies.clear()).containsExactly(new Count(HARM, 6, 0, 6));
    assertThat(frequencies.unclear()).containsExactly(new Count(rare, 1, 0, 4));
  }

  /// Sums up all sequences of plays that begin with `plays`.
  private static double chanceOfAFinding(String plays, double here, double etcd) {
    Frequencies frequencies = new Frequencies(10);
    plays.chars().forEach(who -> frequencies.add(play((char) who)));
    if (!frequencies.needsAnotherPlay()) {
      return frequencies.clear().size();
    }
    return here * (1 - etcd) * chanceOfAFinding(plays + "s", here, etcd)
        + (1 - here) * etcd * chanceOfAFinding(plays + "e", here, etcd)
        + here * etcd * chanceOfAFinding(plays + "b", here, etcd)
        + (1 - here) * (1 - etcd) * chanceOfAFinding(plays + "-", here, etcd);
  }

  @Test
  void aHarmThatIsEquallyLikelyOnBothIsRarelyFound() {
    for (double chance : List.of(0.05, 0.1, 0.2, 0.3, 0.5, 0.8)) {
      assertThat(chanceOfAFinding("", chance, chance)).as("at %s", chance).isLessThan(0.007);
    }
  }

  @Test
  void aHarmOfOursIsFoundNearlyAsOftenAsItOccurs() {
    assertThat(chanceOfAFinding("", 0.5, 0)).isGreaterThan(0.4);
    assertThat(chanceOfAFinding("", 0.8, 0)).isGreaterThan(0.78);
  }
}

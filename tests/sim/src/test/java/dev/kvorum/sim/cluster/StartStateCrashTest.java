package dev.kvorum.sim.cluster;

import static dev.kvorum.sim.cluster.Stage.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.healing.join.StartState;
import dev.kvorum.member.config.HealingOptions;
import dev.kvorum.sim.world.SimHost;
import dev.kvorum.simdisk.SimDisk;
import dev.kvorum.simdisk.Survival;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// Plays one story that passes all of [StartState#TRANSITIONS], and crashes a member at each of them.
class StartStateCrashTest {
  enum Crash {
    /// The process is killed as it enters the state.
    KILL,
    /// The machine loses power at that moment, with all that is not synced.
    POWER_FAILURE,
    /// The machine loses power a little later, during the work of the state.
    POWER_FAILURE_IN_THE_STATE
  }

  private final CommandStage operated = new CommandStage(1);
  private final List<Node> all = operated.nodes;
  private boolean hasCrashedAFounder;
  private boolean hasCrashed;

  static Stream<Arguments> crashes() {
    return StartState.TRANSITIONS.stream()
        .flatMap(each -> Stream.of(Crash.values()).map(crash -> Arguments.of(each.from(), each.to(), crash)));
  }

  @AfterEach
  void end() {
    operated.cluster.end();
  }

  @ParameterizedTest(name = "{0} to {1}: {2}")
  @MethodSource("crashes")
  void theClusterKeepsItsDataAndAllMembersJoin(StartState from, StartState to, Crash crash) {
    operated.cluster.onState(
        (node, before, next) -> {
          if (before == from && next == to && !hasCrashed) {
            hasCrashed = true;
            crash(node, crash);
          } else if (before == StartState.PLEDGED && next == StartState.FOUNDING && !hasCrashedAFounder) {
            hasCrashedAFounder = true; // only that leads from `opening` to `founding`
            node.kill();
          }
        });

    playStory();

    assertThat(hasCrashed).as("the story has the transition").isTrue();
    assertThat(all).allMatch(node -> operated.keysAt(node).equals(List.of("key")));
  }

  private void crash(Node node, Crash crash) {
    switch (crash) {
      case KILL -> node.kill();
      case POWER_FAILURE -> node.losePower(Survival.NOTHING);
      case POWER_FAILURE_IN_THE_STATE -> {
        Runnable powerFailure = () -> node.losePower(Survival.RANDOM);
        SimHost process = node.host();
        node.await(new Strike(Strike.Place.ANYTHING, 2, powerFailure));
        // A state that only waits makes no disk operations.
        operated.stage.scheduler.after(
            SECOND / 20,
            () -> {
              if (node.host() == process) {
                powerFailure.run();
              }
            });
      }
    }
  }

  private void playStory() {
    Node first = all.getFirst();
    Node last = all.getLast();
    List<Node> majority = all.subList(0, 2);
    operated.awaitVoters(all);
    operated.pass(SECOND);
    first.kill();
    operated.pass(5 * SECOND);
    operated.awaitVoters(all);
    SimDisk oldFiles = last.disk().copy();
    operated.put(first, "key");
    byte[] snapshot = operated.snapshot(first);

    // A member starts on outdated files.
    new Volume(operated.cluster, last).restoreFiles(oldFiles);
    operated.awaitVoters(all);

    // A member is down during a restore, and then one is cut off during another.
    operated.shutDown(List.of(last));
    operated.restore(snapshot, List.of(first));
    operated.down.clear();
    operated.awaitVoters(all);
    operated.cluster.isolate(last);
    operated.restore(snapshot, List.of(first));
    operated.cluster.network().heal();
    operated.awaitVoters(all);

    // A member without the flag is fenced, hears of a further restore, and then loses its volume.
    operated.shutDown(List.of(last));
    last.configureHealing(HealingOptions.DEFAULT.withSelfHeal());
    operated.restore(snapshot, List.of(first));
    operated.down.clear();
    operated.await("the fence", () -> last.state() == StartState.FENCED);
    operated.awaitVoters(majority);
    operated.restore(snapshot, List.of(first));
    operated.pass(5 * SECOND);
    last.configureHealing(CommandStage.OPTIONS);
    new Volume(operated.cluster, last).wipe();
    operated.awaitVoters(all);
    operated.pass(SECOND);
    operated.awaitVoters(all);
  }
}

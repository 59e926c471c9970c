package dev.kvorum.embed.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.Logger;
import org.slf4j.event.Level;

class ForwardingLoggerTest {
  private static final String SERVER = "dev.kvorum.embed.internal.member.Member";

  private final List<String> lines = new ArrayList<>();
  private final List<Throwable> causes = new ArrayList<>();

  private Logger logger(String name, Level threshold) {
    LogOutput output =
        new LogOutput() {
          @Override
          public boolean isEnabled(Level level) {
            return level.toInt() >= threshold.toInt();
          }

          @Override
          public void write(Level level, String line, @Nullable Throwable cause) {
            lines.add(level + " " + line);
            if (cause != null) {
              causes.add(cause);
            }
          }
        };
    return new ForwardingLogger(name, publicName -> output);
  }

  @Test
  void aLineHasTheMemberTheMessageAndThePairs() {
    CurrentMember.run(
        "m1",
        () ->
            logger(SERVER, Level.INFO).atWarn()
                .addKeyValue("path", "/data/db")
                .addKeyValue("took", Duration.ofMillis(1500))
                .addKeyValue("urls", List.of("a", "b"))
                .addKeyValue("error", new IOException("no space left"))
                .addKeyValue("empty", "")
                .addKeyValue("absent", (Object) null)
                .log("slow {}", "sync"));

    assertThat(lines)
        .containsExactly(
            "WARN [m1] slow sync path=/data/db took=1.5s urls=[\"a\",\"b\"] error=\"no space left\" empty=\"\""
                + " absent=null");
  }

  @Test
  void textFromAClientCannotStartALineOrAddAPair() {
    String separator = Character.toString(0x2028);
    logger(SERVER, Level.INFO).atWarn().addKeyValue("user", "a b=c\nd").log("key {}", "x\r\n\033[0m" + separator);

    assertThat(lines).containsExactly("WARN key x\\r\\n\\" + "u001b[0m\\" + "u2028 user=\"a b=c\\nd\"");
  }

  @Test
  void aCauseIsPassedOnInEveryStyleOfCall() {
    IOException cause = new IOException("broken");
    Logger logger = logger(SERVER, Level.INFO);

    logger.atError().setCause(cause).log("first");
    logger.error("second", cause);
    logger.error("third {}", 3, cause);
    logger.atError().log("fourth {}", 4, cause);

    assertThat(lines).containsExactly("ERROR first", "ERROR second", "ERROR third 3", "ERROR fourth 4");
    assertThat(causes).containsExactly(cause, cause, cause, cause);
  }

  @Test
  void theServersInfoAndDebugAreOneLevelLower() {
    Logger logger = logger(SERVER, Level.TRACE);
    for (Level level : Level.values()) {
      logger.atLevel(level).log(level.name());
    }

    assertThat(lines).containsExactly("ERROR ERROR", "WARN WARN", "DEBUG INFO", "TRACE DEBUG", "TRACE TRACE");
    assertThat(logger(SERVER, Level.DEBUG).isDebugEnabled()).isFalse();
  }

  @Test
  void onlyLeaderChangesAndTheLinesOfEmbedStayAtInfo() {
    logger(SERVER, Level.INFO).info("opened backend db");
    logger("raft", Level.INFO).info("raft.node: {} elected leader {} at term {}", "a", "b", 2);
    logger("dev.kvorum.embed.member.HostedMember", Level.INFO).info("stopped");

    assertThat(lines).containsExactly("INFO raft.node: a elected leader b at term 2", "INFO stopped");
  }

  @Test
  void aMachineWithoutAHardwareAddressCausesNoWarning() {
    logger("dev.kvorum.embed.internal.netty.util.internal.MacAddressUtil", Level.DEBUG)
        .warn("Failed to find a usable hardware address from the network interfaces; using random bytes: {}", "2f:72");

    assertThat(lines).singleElement().asString().startsWith("DEBUG Failed to find");
  }

  @ParameterizedTest
  @CsvSource({
    "dev.kvorum.embed.internal.wal.Wal, dev.kvorum.wal.Wal",
    "dev.kvorum.embed.internal.netty.util.Recycler, dev.kvorum.netty.util.Recycler",
    "dev.kvorum.embed.Kvorum, dev.kvorum.embed.Kvorum",
    "raft, dev.kvorum.raft"
  })
  void namesAreUnderDevKvorumWithoutTheRelocation(String internalName, String publicName) {
    assertThat(logger(internalName, Level.INFO).getName()).isEqualTo(publicName);
  }
}

package dev.kvorum.daemon.systemd;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JournalTest {
  private static String entryOf(String line) {
    return new String(Journal.entryOf(ByteBuffer.wrap(line.getBytes(UTF_8))), ISO_8859_1);
  }

  @ParameterizedTest
  @CsvSource({"debug,7", "info,6", "warn,4", "error,3", "panic,2", "fatal,2"})
  void theLevelOfALineInEitherFormatIsItsPriority(String level, int priority) {
    String json = "{\"level\":\"%s\",\"ts\":\"2026\",\"logger\":\"raft\",\"caller\":\"raft/Log.java:1\"}\n";
    String console = "2026-01-31T09:15:04.123450Z\t%s\traft\traft/Log.java:1\tmessage\n";
    for (String format : new String[] {json, console}) {
      assertThat(entryOf(format.replace("%s", level)))
          .startsWith("PRIORITY=" + priority + "\nPACKAGE=raft\nSYSLOG_IDENTIFIER=etcd\n");
    }
  }

  @Test
  void aMessageOfSeveralLinesCannotAddFields() {
    assertThat(entryOf("a\nPRIORITY=0\n"))
        .isEqualTo("PRIORITY=6\nPACKAGE=.\nSYSLOG_IDENTIFIER=etcd\nMESSAGE\n\15\0\0\0\0\0\0\0a\nPRIORITY=0\n\n");
  }
}

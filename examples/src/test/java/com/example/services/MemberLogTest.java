package com.example.services;

import static org.junit.jupiter.api.Assertions.assertEquals;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.kvorum.junit.EtcdMember;
import dev.kvorum.junit.EtcdTest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

/// Members write to the application's logging, also from the child JVM. Each line begins with the member's name.
@Isolated // the logger also receives the lines of other tests' members
class MemberLogTest {
  @Test
  @EtcdTest
  void aMemberLogsItsElectionWithItsName(EtcdMember member) throws Exception {
    CompletableFuture<String> election = new CompletableFuture<>();
    AppenderBase<ILoggingEvent> appender =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent event) {
            if (event.getFormattedMessage().contains("elected leader")) {
              election.complete(event.getFormattedMessage());
            }
          }
        };
    Logger kvorum = (Logger) LoggerFactory.getLogger("dev.kvorum");
    appender.start();
    kvorum.addAppender(appender);
    try {
      member.restart();

      String line = election.get(30, TimeUnit.SECONDS);
      assertEquals("[" + member.name() + "]", line.split(" ")[0], line);
    } finally {
      kvorum.detachAppender(appender);
    }
  }
}

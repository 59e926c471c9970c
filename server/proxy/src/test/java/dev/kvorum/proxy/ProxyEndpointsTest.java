package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.kvorum.embed.Kvorum;
import dev.kvorum.server.net.EventLoops;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class ProxyEndpointsTest {
  @Test
  void aProxyLogsTheEndpointsThatItLearns() throws Exception {
    CompletableFuture<Object> learned = new CompletableFuture<>();
    AppenderBase<ILoggingEvent> lines =
        new AppenderBase<>() {
          @Override
          protected void append(ILoggingEvent line) {
            if (line.getMessage().equals("set etcd endpoints by autoSync")) {
              learned.complete(line.getKeyValuePairs().getFirst().value);
            }
          }
        };
    Logger logger = (Logger) LoggerFactory.getLogger("dev.kvorum.proxy");
    EventLoops loops = new EventLoops(1);
    Kvorum server = Kvorum.start();
    try {
      lines.start();
      logger.addAppender(lines);
      logger.setLevel(Level.INFO);
      URI url = server.listen().getFirst();
      GrpcProxy proxy = TestProxy.start(url.getPort(), loops, "--endpoints-auto-sync-interval=20ms");
      try {
        assertThat(learned.get(30, TimeUnit.SECONDS)).isEqualTo(List.of(url.toString()));
      } finally {
        proxy.stop();
      }
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(null);
      server.close();
      loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }
}

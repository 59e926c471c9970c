package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import dev.kvorum.server.EtcdServer;
import dev.kvorum.server.TestServer;
import dev.kvorum.server.net.EventLoops;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class ProxyEndpointsTest {
  @Test
  void aProxyLogsTheEndpointsThatItLearns(@TempDir Path directory) throws Exception {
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
    EtcdServer server = TestServer.start(directory);
    try {
      lines.start();
      logger.addAppender(lines);
      logger.setLevel(Level.INFO);
      GrpcProxy proxy = TestProxy.start(server, loops, "--endpoints-auto-sync-interval=20ms");
      try {
        assertThat(learned.get(30, TimeUnit.SECONDS))
            .isEqualTo(server.member().membership().members().getFirst().clientUrls());
      } finally {
        proxy.stop();
      }
    } finally {
      logger.detachAppender(lines);
      logger.setLevel(null);
      server.stop();
      loops.shutdownGracefully(0, 0, TimeUnit.SECONDS);
    }
  }
}

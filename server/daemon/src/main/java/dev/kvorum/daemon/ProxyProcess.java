package dev.kvorum.daemon;

import dev.kvorum.daemon.Main.Ending;
import dev.kvorum.daemon.log.Logs;
import dev.kvorum.daemon.systemd.InitDaemon;
import dev.kvorum.env.Processors;
import dev.kvorum.proxy.DiscoveredMembers;
import dev.kvorum.proxy.GrpcProxy;
import dev.kvorum.proxy.TcpGateway;
import dev.kvorum.server.config.GatewayConfig;
import dev.kvorum.server.config.ProxyConfig;
import dev.kvorum.server.metrics.ProcessMetrics;
import dev.kvorum.server.net.Connections;
import dev.kvorum.server.net.Endpoint;
import dev.kvorum.server.net.EventLoops;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// `etcd gateway start` and `etcd grpc-proxy start`, from their flags to the end of the process.
final class ProxyProcess {
  private ProxyProcess() {}

  /// Begins to serve. @return how to end that
  @FunctionalInterface
  interface Service {
    Runnable start(EventLoops loops, Connections connections) throws IOException;
  }

  /// @param words of the command line
  static Ending run(List<String> words, Service service) {
    Signals signals = Signals.catching(Signals::dieOf);
    Logs.startDefault();
    List<String> all = new ArrayList<>(List.of("etcd"));
    all.addAll(words);
    logger().atInfo().addKeyValue("args", all).log("Running: ");
    StartupCache.warnIfUnused();
    Runnable stop;
    try {
      EventLoops loops = new EventLoops(Processors.usable());
      // a client's connection may take a second one, to a member
      stop = service.start(loops, Connections.within(ProcessMetrics.maxFiles() / 2));
    } catch (IOException | RuntimeException e) {
      Logs.fatal(logger(), e).log("cannot start");
      Logs.stop();
      return new Ending(1);
    }
    signals.started();
    InitDaemon.notifyReady();
    Signals.Cause cause = signals.came().join();
    logger().atInfo().addKeyValue("signal", cause.logName()).log("received signal; shutting down");
    stop.run();
    Logs.stop();
    return new Ending(0, cause);
  }

  /// Not before the log is set up.
  private static Logger logger() {
    return LoggerFactory.getLogger(ProxyProcess.class);
  }

  static Runnable gateway(GatewayConfig config, EventLoops loops, Connections connections) throws IOException {
    List<Endpoint> members = new ArrayList<>();
    if (config.domain().name().isEmpty()) {
      for (String place : config.endpoints()) {
        members.add(Endpoint.parse(place));
      }
    } else {
      members.addAll(DiscoveredMembers.find(config.domain(), loops));
    }
    Duration retry = Duration.ofNanos(config.retryNanos());
    TcpGateway gateway = new TcpGateway(Endpoint.parse(config.listen()), members, retry, loops, connections);
    gateway.start();
    return gateway::stop;
  }

  static Runnable proxy(ProxyConfig config, EventLoops loops, Connections connections) throws IOException {
    if (config.diagnosis().debug()) {
      Logs.setLevel("debug");
    }
    GrpcProxy proxy = new GrpcProxy(config, loops, connections);
    proxy.start();
    return proxy::stop;
  }
}

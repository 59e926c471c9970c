package dev.kvorum.embed.settings;

import dev.kvorum.server.config.Arguments;
import dev.kvorum.server.config.DefaultHost;
import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.Note;
import dev.kvorum.server.config.ServerConfig;
import dev.kvorum.server.config.StartRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// Reads flags by the rules of `bin/etcd`, but without its environment variables and its default listeners.
final class FlagReader {
  private FlagReader() {}

  /// @throws IllegalArgumentException with the message of `bin/etcd`
  static ServerConfig read(Map<String, String> flags, boolean hasRemotePeers) {
    List<String> words = new ArrayList<>();
    flags.forEach((name, value) -> words.add("--" + name + "=" + value));
    return switch (Arguments.read("etcd", words, Map.of(), DefaultHost::ofDefaultRoute)) {
      case StartRequest.Serve serve ->
          withoutDefaultListeners(serve.config(), hasRemotePeers, flags.containsKey("listen-client-urls"));
      case StartRequest.BadUsage bad -> throw new IllegalArgumentException(bad.line());
      case StartRequest.Refused refused -> throw new IllegalArgumentException(reason(refused));
      default -> throw new IllegalArgumentException("these flags start no member: " + flags.keySet());
    };
  }

  private static ServerConfig withoutDefaultListeners(ServerConfig config, boolean forPeers, boolean forClients) {
    ServerConfig.Listeners given = config.listeners();
    List<GoUrl> none = List.of();
    return config.withListeners(
        new ServerConfig.Listeners(
            forPeers ? given.peer() : none, forClients ? given.client() : none, given.clientHttp(), given.metrics(),
            given.advertisePeer(), forClients ? given.advertiseClient() : none, given.reusePort(),
            given.reuseAddress(), given.grpcGateway()));
  }

  /// The error and the hint of the first note that has an error.
  private static String reason(StartRequest.Refused refused) {
    for (Note note : refused.notes()) {
      int error = note.fields().indexOf("error");
      int hint = note.fields().indexOf("hint");
      if (error >= 0) {
        return note.fields().get(error + 1) + (hint < 0 ? "" : " (" + note.fields().get(hint + 1) + ")");
      }
    }
    return refused.line();
  }
}

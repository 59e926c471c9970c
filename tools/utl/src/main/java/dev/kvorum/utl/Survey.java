package dev.kvorum.utl;

import dev.kvorum.server.config.GoUrl;
import dev.kvorum.server.config.ValueException;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Checks whether members are alive, by connecting to their last known URLs. An accepted connection counts even without
/// a response, because a hung member may recover.
final class Survey {
  private static final int PATIENCE_MILLIS = 2_000;

  private Survey() {}

  /// @param self its URLs are skipped, even if others have the same, such as `http://localhost:2379`
  /// @return the reachable members, once for each URL that accepted a connection
  static List<String> answering(ClusterMember self, List<ClusterMember> others) throws InterruptedException {
    Set<String> own = new HashSet<>(urlsOf(self));
    List<Callable<String>> questions = new ArrayList<>();
    for (ClusterMember member : others) {
      for (String url : urlsOf(member)) {
        if (own.add(url)) {
          questions.add(() -> answers(url) ? Survivor.nameOf(member) + " at " + url : "");
        }
      }
    }
    ExecutorService askers = Executors.newVirtualThreadPerTaskExecutor();
    try {
      List<String> answers = new ArrayList<>();
      for (Future<String> asked : askers.invokeAll(questions, 2 * PATIENCE_MILLIS, TimeUnit.MILLISECONDS)) {
        if (asked.state() == Future.State.SUCCESS && !asked.resultNow().isEmpty()) {
          answers.add(asked.resultNow());
        }
      }
      return answers;
    } finally {
      askers.shutdownNow(); // a name that is still being resolved counts as unreachable
    }
  }

  private static List<String> urlsOf(ClusterMember member) {
    List<String> urls = new ArrayList<>(member.peerUrlsOrNone());
    urls.addAll(member.clientUrls());
    return urls;
  }

  private static boolean answers(String text) {
    try {
      GoUrl url = GoUrl.parse(text);
      if (url.isUnix()) {
        SocketChannel.open(UnixDomainSocketAddress.of(url.address())).close();
        return true;
      }
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(url.host(), Integer.parseInt(url.port())), PATIENCE_MILLIS);
        return true;
      }
    } catch (IOException | ValueException | IllegalArgumentException nobody) {
      return false;
    }
  }
}

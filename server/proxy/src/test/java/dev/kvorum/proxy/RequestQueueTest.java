package dev.kvorum.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class RequestQueueTest {
  private final Queue<Runnable> home = new ArrayDeque<>();
  private final List<Integer> handled = new ArrayList<>();
  private int demand;
  private final RequestQueue requests =
      new RequestQueue(() -> demand++, home::add, request -> handled.add(request.length));

  /// @return how many requests the client could send
  private int sendWhileWanted(int bytes) {
    int sent = 0;
    for (; demand > 0; sent++) {
      assertThat(demand).isOne();
      demand--;
      requests.add(new byte[bytes]);
    }
    return sent;
  }

  private void runHome() {
    while (!home.isEmpty()) {
      home.remove().run();
    }
  }

  @Test
  void requestsAreReadUpToALimitWhileTheOtherLoopDoesNotRun() {
    assertThat(sendWhileWanted(960)).isEqualTo(32);
    runHome();
    assertThat(handled).isEmpty();

    requests.read();
    runHome();

    assertThat(handled).containsExactly(960);
    assertThat(sendWhileWanted(1_000_000)).isOne();
  }

  @Test
  void theEndComesAfterTheLastRequest() {
    requests.add(new byte[1]);
    requests.add(new byte[2]);
    requests.end(() -> handled.add(-1));

    requests.read();
    runHome();
    assertThat(handled).containsExactly(1);
    requests.read();
    runHome();
    assertThat(handled).containsExactly(1, 2, -1);
  }
}

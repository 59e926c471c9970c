import dev.kvorum.client.Etcd;
import dev.kvorum.client.Event;
import dev.kvorum.client.Watch;
import dev.kvorum.client.WatchRequest;
import java.util.ArrayList;
import java.util.List;

/// Arguments: endpoints, the number of clients, the watches per client. Each watch must see every revision from 2 on,
/// up to the key `end`. Exits with 1 when a watch ends or misses an event.
public class Watches {
  public static void main(String[] arguments) throws InterruptedException {
    List<Thread> readers = new ArrayList<>();
    for (int client = 0; client < Integer.parseInt(arguments[1]); client++) {
      Etcd etcd = Etcd.connect(arguments[0].split(","));
      for (int i = 0; i < Integer.parseInt(arguments[2]); i++) {
        Watch watch = etcd.watch(WatchRequest.prefix("watched/").fromRevision(2));
        readers.add(Thread.ofPlatform().start(() -> read(watch)));
      }
    }
    System.out.println("watching");
    for (Thread reader : readers) {
      reader.join();
    }
    System.exit(0);
  }

  private static void read(Watch watch) {
    try {
      for (long expected = 2; ; ) {
        for (Event event : watch.next().events()) {
          if (event.keyValue().modRevision() != expected++) {
            throw new IllegalStateException("expected revision " + (expected - 1) + ", got " + event);
          }
          if (event.key().text().equals("watched/end")) {
            return;
          }
        }
      }
    } catch (InterruptedException | RuntimeException e) {
      System.out.println("a watch has failed: " + e);
      System.exit(1);
    }
  }
}

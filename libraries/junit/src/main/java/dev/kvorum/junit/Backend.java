package dev.kvorum.junit;

import dev.kvorum.client.Etcd;
import dev.kvorum.client.Settings;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import org.opentest4j.TestAbortedException;

/// The members of one started cluster, wherever they run. [EtcdCluster] and [EtcdMember] describe the methods.
///
/// The default methods are for members in other processes, which have sockets and real time.
interface Backend extends AutoCloseable {
  List<String> memberNames();

  long id(String member);

  URI endpoint(String member);

  boolean isRunning(String member);

  boolean isLeader(String member);

  void apply(String member, MemberAction action);

  void slowDisk(String member, Duration perSync);

  String awaitLeader();

  long compact();

  default Etcd newClient() {
    return Etcd.connect(endpoints());
  }

  default Etcd newClient(String user, String password) {
    return Etcd.connect(Settings.of(endpoints()).as(user, password));
  }

  default Etcd memberClient(String member) {
    return Etcd.connect(endpoint(member).toString());
  }

  private String[] endpoints() {
    return memberNames().stream().map(member -> endpoint(member).toString()).toArray(String[]::new);
  }

  default void advance(Duration time) {
    throw new TestAbortedException(ServerChoice.NO_MANUAL_CLOCK);
  }

  default Duration elapsed() {
    throw new TestAbortedException(ServerChoice.NO_MANUAL_CLOCK);
  }

  @Override
  void close();
}

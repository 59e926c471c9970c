package dev.kvorum.interop.trial;

import dev.kvorum.client.Etcd;
import dev.kvorum.rig.ClientPort;
import dev.kvorum.rig.Node;
import dev.kvorum.rig.TrustAll;
import dev.kvorum.testing.Await;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/// The faults and chores of an [Endurance] run.
enum EnduranceFault {
  KILL,
  CUT_LINK,
  SLOW_DISK,
  LOST_VOLUME,
  STORE_OUTAGE,
  NEW_CERTIFICATES,
  DEFRAGMENTATION;

  private static final List<String> DISK_FAILPOINTS = List.of("walBeforeSync", "beforeCommit");

  /// A fault in progress.
  ///
  /// @param victim null if the fault has none
  record Begun(@Nullable Node victim, Runnable end) {}

  Begun begin(EnduranceCluster members, SplittableRandom random) {
    Node leader = members.leader();
    boolean prefersLeader = random.nextBoolean();
    Node drawn = members.nodes().get(random.nextInt(members.nodes().size()));
    Node drawnRestartable = members.nodes().get(random.nextInt(1, members.nodes().size()));
    Node any = prefersLeader ? leader : drawn;
    Node restartable = prefersLeader && leader != members.steady() ? leader : drawnRestartable;
    return switch (this) {
      case KILL, LOST_VOLUME -> {
        restartable.kill();
        if (this == LOST_VOLUME) {
          restartable.deleteData();
        }
        yield new Begun(restartable, restartable::start);
      }
      case CUT_LINK -> {
        // the link between the leader and one member, or all links of the leader
        members.network().cut(leader, drawn == leader || prefersLeader ? members.allExcept(leader) : List.of(drawn));
        yield new Begun(leader, members.network()::heal);
      }
      case SLOW_DISK -> {
        String delay = "sleep(" + (50 << random.nextInt(6)) + ")";
        DISK_FAILPOINTS.forEach(name -> any.setFailpoint(name, delay).requireBody());
        yield new Begun(any, () -> DISK_FAILPOINTS.forEach(name -> any.setFailpoint(name, "off").requireBody()));
      }
      case STORE_OUTAGE -> new Begun(null, members.store().stall());
      case NEW_CERTIFICATES -> {
        byte[] certificate = members.renewCertificate();
        yield new Begun(null, () -> members.nodes().forEach(node -> awaitCertificate(node, certificate)));
      }
      case DEFRAGMENTATION -> {
        try (Etcd etcd = members.connect("root", List.of(any))) {
          etcd.maintenance().within(Await.LONG).defragment();
        }
        yield new Begun(any, () -> {});
      }
    };
  }

  private static void awaitCertificate(Node node, byte[] certificate) {
    ClientPort port = node.clientPort();
    SSLSocketFactory sockets = TrustAll.context().getSocketFactory();
    Await.slowly(
        node + " shows the new certificate",
        () -> {
          try (var socket = (SSLSocket) sockets.createSocket(port.address(), port.port())) {
            socket.setSoTimeout(10_000);
            return Arrays.equals(socket.getSession().getPeerCertificates()[0].getEncoded(), certificate);
          } catch (IOException | GeneralSecurityException _) {
            return false;
          }
        });
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}

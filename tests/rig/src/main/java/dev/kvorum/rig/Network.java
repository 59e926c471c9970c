package dev.kvorum.rig;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/// A network of hosts on this machine, each a network namespace of its own, between which packets can be dropped, one
/// way or both, be late, or queue. Takes root, `ip`, `tc` and `nft`. Closing it removes all of it.
public final class Network implements AutoCloseable {
  /// A tenth of the addresses that are set aside for trying out networks (RFC 2544).
  private static final String SUBNET = "198.18.77.";

  private final String name;
  private final List<Host> hosts;
  private final List<Ballast> ballast = new CopyOnWriteArrayList<>();
  private final Thread removal = new Thread(this::remove);

  /// @param size how many hosts there are
  public Network(int size) {
    name = "kv" + ProcessHandle.current().pid();
    hosts =
        IntStream.range(0, size)
            .mapToObj(i -> new Host(SUBNET + (i + 2), List.of("ip", "netns", "exec", namespace(i))))
            .toList();
    Runtime.getRuntime().addShutdownHook(removal);
    sh("ip link add " + name + " type bridge");
    sh("ip address add " + SUBNET + "1/24 dev " + name);
    sh("ip link set " + name + " up");
    for (int i = 0; i < size; i++) {
      String within = "ip netns exec " + namespace(i) + " ";
      sh("ip netns add " + namespace(i));
      sh("ip link add " + link(i) + " type veth peer name eth0 netns " + namespace(i));
      sh("ip link set " + link(i) + " master " + name + " up");
      sh(within + "ip address add " + SUBNET + (i + 2) + "/24 dev eth0");
      sh(within + "ip link set eth0 up");
      sh(within + "ip link set lo up");
      sh(within + "nft add table ip trial");
      sh(within + "nft add chain ip trial input { type filter hook input priority 0 ; }");
    }
  }

  private static void sh(String words) {
    Commands.run(words.split(" "));
  }

  private String namespace(int number) {
    return name + "-m" + number;
  }

  /// The bridge's end of the cable to a host: what is queued here is on its way there.
  private String link(int number) {
    return name + "-" + number;
  }

  public Host host(int number) {
    return hosts.get(number);
  }

  /// Nothing that `from` sends reaches `to` any more.
  public void cut(Host from, Host to) {
    rule(to, "ip saddr " + from.address() + " drop");
  }

  /// Cuts both directions between `node` and each of `others`.
  public void cut(Node node, List<Node> others) {
    for (Node other : others) {
      cut(node.host(), other.host());
      cut(other.host(), node.host());
    }
  }

  private static void rule(Host host, String rule) {
    sh(String.join(" ", host.entry()) + " nft add rule ip trial input " + rule);
  }

  /// Drops one in `oneIn` of the packets to each member, on average.
  public void lose(int oneIn) {
    hosts.forEach(host -> rule(host, "numgen random mod " + oneIn + " 0 drop"));
  }

  /// Delays all packets by about a tenth of a second.
  public void delay() {
    hosts.forEach(host -> rule(host, "udp dport " + Ballast.PORT + " drop"));
    queueForAll(Ballast.QUEUE);
    hosts.forEach(host -> ballast.add(new Ballast(host)));
  }

  /// Limits each member's input to 512 kbit a second. Excess packets wait for up to a third of a second, or are lost.
  public void narrow() {
    queueForAll("tbf rate 512kbit burst 4kb latency 330ms");
  }

  private void queueForAll(String discipline) {
    for (int i = 0; i < hosts.size(); i++) {
      sh("tc qdisc replace dev " + link(i) + " root " + discipline);
    }
  }

  /// Removes all partitions and delays.
  public void heal() {
    dropBallast();
    queueForAll("pfifo");
    hosts.forEach(host -> sh(String.join(" ", host.entry()) + " nft flush chain ip trial input"));
  }

  private void dropBallast() {
    ballast.forEach(Ballast::close);
    ballast.clear();
  }

  private void remove() {
    dropBallast(); // while its way still leads to our hosts
    for (int i = 0; i < hosts.size(); i++) {
      tryTo("ip link delete " + link(i)); // the kernel may keep the rest for the sake of dying connections
      tryTo("ip netns delete " + namespace(i));
    }
    tryTo("ip link delete " + name);
  }

  /// For what may never have come to be.
  private static void tryTo(String words) {
    try {
      sh(words);
    } catch (IllegalStateException e) {
      System.err.println(e.getMessage());
    }
  }

  @Override
  public void close() {
    Runtime.getRuntime().removeShutdownHook(removal);
    remove();
  }
}

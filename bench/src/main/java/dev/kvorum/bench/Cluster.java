package dev.kvorum.bench;

import dev.kvorum.api.etcdserverpb.StatusRequest;
import dev.kvorum.api.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/// Several members on this machine that are one cluster. The clients connect to its leader.
final class Cluster implements Server {
  private final String label;
  private final Path binary;
  private final List<ServerProcess> members = new ArrayList<>();
  private double readySeconds;

  Cluster(String label, Path binary, Site site, int size) throws IOException {
    this.label = label;
    this.binary = binary;
    for (int i = 0; i < size; i++) {
      members.add(new ServerProcess(label, binary, site));
    }
    setInitialCluster();
  }

  private void setInitialCluster() {
    String founders = dev.kvorum.rig.Cluster.initialCluster(members.stream().map(ServerProcess::node).toList());
    members.forEach(member -> member.foundWith(founders));
  }

  /// See [ServerProcess#useMutualTls].
  void useMutualTls(Path certificates) {
    members.forEach(member -> member.useMutualTls(certificates));
    setInitialCluster();
  }

  /// The same, and this process connects with the certificate, too.
  void useMutualTls(Certificates certificates) {
    useMutualTls(certificates.directory());
    members.forEach(member -> member.connectWith(certificates.client()));
  }

  Path binary() {
    return binary;
  }

  List<ServerProcess> members() {
    return List.copyOf(members);
  }

  @Override
  public String label() {
    return label;
  }

  @Override
  public int port() {
    return members.getFirst().port();
  }

  @Override
  public Endpoint endpoint() {
    return leader().endpoint();
  }

  @Override
  public double readySeconds() {
    return readySeconds;
  }

  @Override
  public void start() throws IOException, InterruptedException {
    long begun = System.nanoTime();
    members.forEach(ServerProcess::launch);
    for (ServerProcess member : members) {
      member.awaitHealthy();
    }
    readySeconds = (System.nanoTime() - begun) / 1e9;
    findLeader();
  }

  ServerProcess leader() {
    return members.getFirst();
  }

  /// One that does not lead.
  ServerProcess follower() {
    return members.getLast();
  }

  /// After what may have had another elected.
  void findLeader() throws IOException {
    for (ServerProcess member : List.copyOf(members)) {
      if (leads(member)) {
        members.remove(member);
        members.addFirst(member);
      }
    }
  }

  private static boolean leads(ServerProcess member) throws IOException {
    StatusResponse status = status(member);
    return status.getLeader() == status.getHeader().getMemberId();
  }

  static StatusResponse status(ServerProcess member) throws IOException {
    try (LoadLoop loop = new LoadLoop(member.endpoint())) {
      byte[] request = StatusRequest.getDefaultInstance().toByteArray();
      return StatusResponse.parseFrom(loop.call(loop.connect(), Maintenance.STATUS, request));
    }
  }

  long freeDiskBytes() throws IOException {
    return Files.getFileStore(leader().directory()).getUsableSpace();
  }

  long revision() throws IOException {
    return status(leader()).getHeader().getRevision();
  }

  /// Sends SIGKILL to all members before it waits for any.
  ///
  /// @return the `System.nanoTime` of the last signal
  long kill() {
    members.forEach(ServerProcess::sendKill);
    long killedNanos = System.nanoTime();
    members.forEach(ServerProcess::kill);
    return killedNanos;
  }

  @Override
  public void restart() throws IOException, InterruptedException {
    members.forEach(ServerProcess::stop);
    start();
  }

  @Override
  public boolean isAlive() {
    return members.stream().allMatch(ServerProcess::isAlive);
  }

  @Override
  public double cpuSeconds() throws IOException {
    double seconds = 0;
    for (ServerProcess member : members) {
      seconds += member.cpuSeconds();
    }
    return seconds;
  }

  @Override
  public double leaderCpuSeconds() throws IOException {
    return members.getFirst().cpuSeconds();
  }

  @Override
  public long residentBytes() throws IOException {
    long bytes = 0;
    for (ServerProcess member : members) {
      bytes += member.residentBytes();
    }
    return bytes;
  }

  @Override
  public String logTail() {
    return members.stream().map(ServerProcess::logTail).collect(Collectors.joining("\n\n"));
  }

  @Override
  public void close() {
    members.forEach(ServerProcess::close);
  }
}

package dev.kvorum.junit;

import dev.kvorum.client.Etcd;
import dev.kvorum.embed.EmbeddedMember;
import dev.kvorum.embed.Kvorum;
import java.net.URI;
import java.time.Duration;
import java.util.List;

/// Members in this JVM. This is the only class that names a type of `embed`, and it is never loaded before Java 21.
final class EmbeddedBackend implements Backend {
  private static final long MEMORY_BYTES = 256L << 20;
  /// `embed` allows a quota of a quarter of a member's memory, and the annotation cannot set the memory.
  private static final int QUOTAS_IN_MEMORY = 4;

  private final Kvorum cluster;

  private EmbeddedBackend(Kvorum cluster) {
    this.cluster = cluster;
  }

  static Backend start(ClusterSpec spec) {
    Kvorum.Builder builder = Kvorum.builder().members(spec.members());
    for (ClusterSpec.Flag flag : spec.flags()) {
      builder.flag(flag.name(), flag.value());
      if (flag.name().equals("quota-backend-bytes") && flag.value().matches("\\d{1,18}")) {
        builder.memoryBytes(Math.max(MEMORY_BYTES, QUOTAS_IN_MEMORY * Long.parseLong(flag.value())));
      }
    }
    if (spec.hasManualClock()) {
      builder.manualClock();
    }
    return new EmbeddedBackend(builder.start());
  }

  @Override
  public List<String> memberNames() {
    return cluster.members().stream().map(EmbeddedMember::name).toList();
  }

  @Override
  public long id(String member) {
    return cluster.member(member).id();
  }

  @Override
  public URI endpoint(String member) {
    return cluster.member(member).listen();
  }

  @Override
  public boolean isRunning(String member) {
    return cluster.member(member).isRunning();
  }

  @Override
  public boolean isLeader(String member) {
    return cluster.member(member).isLeader();
  }

  @Override
  public void apply(String name, MemberAction action) {
    EmbeddedMember member = cluster.member(name);
    switch (action) {
      case STOP -> member.stop();
      case KILL -> member.kill();
      case RESTART -> member.restart();
      case PAUSE -> member.pause();
      case RESUME -> member.resume();
      case CUT_OFF -> member.cutOff();
      case RECONNECT -> member.reconnect();
      case FILL_DISK -> member.fillDisk();
      case REPAIR_DISK -> member.repairDisk();
    }
  }

  @Override
  public void slowDisk(String member, Duration perSync) {
    cluster.member(member).slowDisk(perSync);
  }

  @Override
  public String awaitLeader() {
    return cluster.leader().name();
  }

  @Override
  public long compact() {
    return cluster.compact();
  }

  @Override
  public Etcd newClient() {
    return cluster.newClient();
  }

  @Override
  public Etcd newClient(String user, String password) {
    return cluster.newClient(user, password);
  }

  @Override
  public Etcd memberClient(String member) {
    return cluster.member(member).client();
  }

  @Override
  public void advance(Duration time) {
    cluster.clock().advance(time);
  }

  @Override
  public Duration elapsed() {
    return cluster.clock().elapsed();
  }

  @Override
  public void close() {
    cluster.close();
  }
}

package dev.kvorum.junit;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.GrpcCode;
import dev.kvorum.client.Get;
import dev.kvorum.client.Keys;
import dev.kvorum.client.Member;
import dev.kvorum.client.RequestException;
import dev.kvorum.client.Status;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.opentest4j.TestAbortedException;

/// Members that are processes of a program with etcd's flags.
final class ProgramBackend implements Backend {
  /// In a checkout, `bin/etcd` may have to build first.
  private static final Duration START_TIMEOUT = Duration.ofMinutes(3);
  private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(30);
  private static final long POLL_MILLIS = 10;
  private static final int START_ATTEMPTS = 3;
  /// The texts of Unix and of Windows.
  private static final Pattern PORT_IN_USE =
      Pattern.compile("address already in use|only one usage of each socket address", Pattern.CASE_INSENSITIVE);

  private final Path program;
  private final Workspace workspace = Workspace.create();
  private final List<MemberProcess> members = new ArrayList<>();
  private final Map<String, Long> ids = new HashMap<>();

  private ProgramBackend(Path program) {
    this.program = program;
  }

  static Backend start(Path program, ClusterSpec spec) {
    for (int attempt = 1; ; attempt++) {
      ProgramBackend backend = new ProgramBackend(program);
      try {
        backend.startMembers(spec);
        return backend;
      } catch (RuntimeException e) {
        backend.close();
        if (attempt == START_ATTEMPTS || !PORT_IN_USE.matcher(String.valueOf(e.getMessage())).find()) {
          throw e;
        }
      }
    }
  }

  private void startMembers(ClusterSpec spec) {
    for (int number = 1; number <= spec.members(); number++) {
      members.add(new MemberProcess(spec.members() == 1 ? "default" : "member-" + number, workspace)); // as in embed
    }
    String initialCluster =
        members.stream().map(member -> member.name() + "=" + member.peerUrl()).collect(Collectors.joining(","));
    members.forEach(member -> member.start(program, initialCluster, spec.flags()));
    awaitStart(members, () -> members.stream().allMatch(ProgramBackend::isServing));
    List<Member> listed = members.get(0).ask(etcd -> etcd.members().list());
    for (MemberProcess member : members) {
      Optional<Member> entry =
          listed.stream().filter(each -> each.peerUrls().contains(member.peerUrl().toString())).findFirst();
      if (entry.isEmpty()) {
        throw new IllegalStateException("address already in use: another cluster answers at " + member.clientUrl());
      }
      ids.put(member.name(), entry.get().id());
    }
  }

  private void awaitStart(List<MemberProcess> starting, BooleanSupplier isReady) {
    boolean isInTime =
        poll(START_TIMEOUT, () -> !starting.stream().allMatch(MemberProcess::isRunning) || isReady.getAsBoolean());
    for (MemberProcess member : starting) {
      if (!member.isRunning()) {
        throw new IllegalStateException("the start failed; " + member.describe());
      }
    }
    if (!isInTime) {
      throw new IllegalStateException(
          "not serving after " + START_TIMEOUT.toSeconds() + " s; "
              + starting.stream().map(MemberProcess::describe).collect(Collectors.joining("\n")));
    }
    workspace.updateWatchdog();
  }

  private static boolean isServing(MemberProcess member) {
    if (!member.isListening()) {
      return false;
    }
    try {
      member.ask(etcd -> etcd.keys().get("health"));
      return true;
    } catch (RequestException e) {
      return isRefusal(e);
    }
  }

  /// Whether the member has answered that it needs a user, or has an alarm.
  private static boolean isRefusal(RequestException failure) {
    return failure.error() != null
        && failure.code() != GrpcCode.UNAVAILABLE
        && failure.code() != GrpcCode.DEADLINE_EXCEEDED;
  }

  private static boolean poll(Duration timeout, BooleanSupplier condition) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (!condition.getAsBoolean()) {
        if (System.nanoTime() - deadline > 0) {
          return false;
        }
        Thread.sleep(POLL_MILLIS);
      }
      return true;
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static IllegalStateException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("interrupted while waiting for a member", cause);
  }

  private MemberProcess member(String name) {
    return members.stream().filter(member -> member.name().equals(name)).findFirst().orElseThrow();
  }

  @Override
  public List<String> memberNames() {
    return members.stream().map(MemberProcess::name).toList();
  }

  @Override
  public long id(String member) {
    return Optional.ofNullable(ids.get(member)).orElseThrow();
  }

  @Override
  public URI endpoint(String member) {
    return member(member).clientUrl();
  }

  @Override
  public boolean isRunning(String member) {
    return member(member).isRunning();
  }

  @Override
  public boolean isLeader(String member) {
    return status(member(member)).filter(Status::isLeader).isPresent();
  }

  private static Optional<Status> status(MemberProcess member) {
    try {
      return member.isActive() ? Optional.of(member.ask(etcd -> etcd.maintenance().status())) : Optional.empty();
    } catch (RequestException e) {
      if (isRefusal(e)) {
        throw new TestAbortedException("member " + member.name() + " refuses to tell its status: " + e.text(), e);
      }
      return Optional.empty();
    }
  }

  @Override
  public String awaitLeader() {
    List<String> leader = new ArrayList<>();
    if (!poll(ELECTION_TIMEOUT, () -> leaderOfQuorum().map(leader::add).isPresent())) {
      throw new IllegalStateException(
          "no leader after " + ELECTION_TIMEOUT.toSeconds() + " s; running and not paused: "
              + members.stream().filter(MemberProcess::isActive).map(MemberProcess::name).toList()
              + " of " + memberNames());
    }
    return leader.get(0);
  }

  /// A leader that has just resumed may not know yet that it was replaced. So a quorum must agree.
  private Optional<String> leaderOfQuorum() {
    List<Status> statuses = members.stream().flatMap(member -> status(member).stream()).toList();
    return statuses.stream()
        .filter(Status::isLeader)
        .filter(leader -> isQuorum(statuses.stream().filter(each -> each.leader() == leader.member()).count()))
        .flatMap(leader -> memberNames().stream().filter(name -> id(name) == leader.member()))
        .findFirst();
  }

  private boolean isQuorum(long count) {
    return count > members.size() / 2;
  }

  @Override
  public long compact() {
    return member(awaitLeader()).ask(etcd -> compact(etcd.keys().within(ELECTION_TIMEOUT)));
  }

  private static long compact(Keys keys) {
    long revision = keys.run(Get.of("health")).revision();
    try {
      keys.compact(revision, false);
    } catch (RequestException e) {
      if (e.error() != EtcdError.COMPACTED) {
        throw e;
      }
    }
    return revision;
  }

  @Override
  public void apply(String name, MemberAction action) {
    MemberProcess member = member(name);
    try {
      synchronized (member) {
        switch (action) {
          case STOP -> member.stop();
          case KILL -> member.kill();
          case RESTART -> restart(member);
          case PAUSE -> pause(member);
          case RESUME -> member.resume();
          case CUT_OFF -> throw unsupported("cutOff()");
          case FILL_DISK -> throw unsupported("fillDisk()");
          case RECONNECT, REPAIR_DISK -> {} // nothing to undo
        }
      }
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /// Without a quorum the member cannot serve, and the test may be about to restart the next member.
  private void restart(MemberProcess member) throws InterruptedException {
    member.stop();
    member.startAgain();
    awaitStart(
        List.of(member),
        () ->
            isQuorum(members.stream().filter(MemberProcess::isActive).count())
                ? isServing(member)
                : member.isListening());
  }

  private static void pause(MemberProcess member) throws InterruptedException {
    if (Programs.IS_WINDOWS) {
      throw new TestAbortedException("pause() of a program needs SIGSTOP, which Windows does not have");
    }
    member.pause();
  }

  @Override
  public void slowDisk(String member, Duration perSync) {
    throw unsupported("slowDisk()");
  }

  private TestAbortedException unsupported(String method) {
    return new TestAbortedException(
        method + " cannot control the network or the disk of the program " + program + ": run the test without "
            + ServerChoice.SERVER);
  }

  @Override
  public void close() {
    try {
      workspace.close();
    } finally {
      members.forEach(MemberProcess::close);
    }
  }
}

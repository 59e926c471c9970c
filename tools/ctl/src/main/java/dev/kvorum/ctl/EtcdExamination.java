package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.doctor.ClusterFacts;
import dev.kvorum.api.doctor.Doctor;
import dev.kvorum.api.doctor.ExaminedMember;
import dev.kvorum.api.doctor.Finding;
import dev.kvorum.api.doctor.MemberFacts;
import dev.kvorum.cli.ToolException;
import dev.kvorum.client.rpc.Credentials;
import dev.kvorum.client.rpc.HttpPage;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Collects the facts for `doctor` through etcd's API. No call needs a leader, so the alarms come from `Status`.
final class EtcdExamination {
  static final String STATUS = "etcdserverpb.Maintenance/Status";
  static final String MEMBER_LIST = "etcdserverpb.Cluster/MemberList";
  private static final Pattern ALARM_MEMBER = Pattern.compile("memberID: *(\\d+)");
  private static final Duration POLL = Duration.ofMillis(250);

  private final Session cluster;
  private final EndpointAnswers given;
  private final long clusterId;
  private final Map<Long, String> endpoints = new LinkedHashMap<>();
  private final Map<Long, Message> statuses = new LinkedHashMap<>();
  private final Map<Long, EtcdFacts> facts = new LinkedHashMap<>();
  private final List<String> unchecked = new ArrayList<>();

  /// @param refusals of the call that only Kvorum has
  EtcdExamination(Session cluster, EndpointAnswers refusals) throws ToolException, IOException, InterruptedException {
    this.cluster = cluster;
    this.given = refusals.askAgain(cluster, STATUS);
    this.clusterId = EndpointAnswers.clusterId(given.first());
  }

  DoctorReport run(long historyBytes) throws ToolException, IOException, InterruptedException {
    record(given);
    List<Message> listed =
        EndpointAnswers.ask(cluster, endpoints.values(), MEMBER_LIST).first()
            .messages(Pb.MemberListResponse.MEMBERS);
    List<String> urls = new ArrayList<>();
    for (Message member : listed) {
      if (!statuses.containsKey(member.number(Pb.Member.ID))) {
        urls.addAll(member.texts(Pb.Member.CLIENT_URLS));
      }
    }
    urls.removeIf(url -> given.failed().keySet().stream().anyMatch(failed -> DoctorReport.isSame(url, failed)));
    record(EndpointAnswers.ask(cluster, urls, STATUS));
    readPages(awaitCatchUp());
    List<ExaminedMember> members = new ArrayList<>();
    for (Message member : listed) {
      members.add(examine(member));
    }
    members.sort(Comparator.comparing(ExaminedMember::name));
    unchecked.add("etcd's API tells no growth, no peer or CA certificates, and no time of the last snapshot.");
    unchecked.add("Memory and free disk space are unknown, and different data shows only as the CORRUPT alarm.");
    unchecked.add("Disk times and elections cover a member's whole uptime, so a recent problem can be missed.");
    ClusterFacts all =
        new ClusterFacts(
            members, raisers("NOSPACE"), !raisers("CORRUPT").isEmpty(), historyBytes, System.currentTimeMillis());
    List<Finding> findings = Doctor.examine(all);
    if (cluster.settings().credentials() instanceof Credentials.Password login && !login.user().equals("root")) {
      findings = findings.stream().map(Finding::withRootNotice).toList();
    }
    return new DoctorReport(
        clusterId, members, all.leaderId(), all.failuresTolerated(), findings, unchecked, historyBytes, given,
        DoctorPlacement.NONE, List.of());
  }

  /// An advertised URL such as `localhost:2379` can lead to another member or cluster.
  private void record(EndpointAnswers answers) throws WireFormatException {
    for (Map.Entry<String, Message> answer : answers.received().entrySet()) {
      if (EndpointAnswers.clusterId(answer.getValue()) == clusterId) {
        endpoints.putIfAbsent(EndpointAnswers.memberId(answer.getValue()), answer.getKey());
        statuses.put(EndpointAnswers.memberId(answer.getValue()), answer.getValue());
      }
    }
  }

  /// Gives the members time to apply what is committed now.
  ///
  /// @return that commit index
  private long awaitCatchUp() throws WireFormatException, InterruptedException {
    long committed = 0;
    for (Message status : statuses.values()) {
      committed = Math.max(committed, status.number(Pb.StatusResponse.RAFT_INDEX));
    }
    long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(MemberFacts.Raft.SETTLE_SECONDS);
    while (true) {
      List<String> behind = new ArrayList<>();
      for (Map.Entry<Long, Message> status : statuses.entrySet()) {
        if (status.getValue().number(Pb.StatusResponse.RAFT_APPLIED_INDEX) < committed) {
          behind.add(endpoints.get(status.getKey()));
        }
      }
      if (behind.isEmpty() || System.nanoTime() - deadline > 0) {
        return committed;
      }
      Thread.sleep(POLL);
      record(EndpointAnswers.ask(cluster, behind, STATUS));
    }
  }

  private void readPages(long settledIndex) throws InterruptedException {
    Iterator<HttpPage> pages = metricsPages(cluster, endpoints.values()).iterator();
    statuses.forEach(
        (id, status) -> facts.put(id, new EtcdFacts(status, pages.next(), settledIndex, System.currentTimeMillis())));
  }

  /// In the order of the endpoints. A page that could not be read is empty.
  static List<HttpPage> metricsPages(Session cluster, Collection<String> endpoints) throws InterruptedException {
    List<Callable<HttpPage>> requests = new ArrayList<>();
    for (String endpoint : endpoints) {
      requests.add(() -> HttpPage.get(cluster.settings(), endpoint, "/metrics"));
    }
    long timeoutNanos = Objects.requireNonNull(cluster.patience().patience()).toNanos();
    try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      return threads.invokeAll(requests, timeoutNanos, TimeUnit.NANOSECONDS).stream()
          .map(call -> call.state() == Future.State.SUCCESS ? call.resultNow() : new HttpPage("", List.of()))
          .toList();
    }
  }

  private ExaminedMember examine(Message listed) throws WireFormatException {
    long id = listed.number(Pb.Member.ID);
    EtcdFacts own = facts.get(id);
    boolean isUp = own != null;
    for (EtcdFacts other : facts.values()) {
      isUp |= other.isConnectedTo(id);
    }
    ExaminedMember member =
        new ExaminedMember(id, listed.text(Pb.Member.NAME), listed.texts(Pb.Member.CLIENT_URLS),
            listed.truth(Pb.Member.IS_LEARNER), false, isUp, own == null ? null : own.read());
    if (own == null && isUp) {
      unchecked.add("Member " + member.label() + " is connected to its peers, but does not answer from here.");
    } else if (own != null && !own.hasMetrics()) {
      unchecked.add(
          "Member " + member.label() + " has no /metrics at its endpoint: its disk, history, backups and peer"
              + " connections are unknown, and before etcd 3.6 also its quota.");
    }
    return member;
  }

  private Set<Long> raisers(String alarm) throws WireFormatException {
    Set<Long> ids = new HashSet<>();
    for (Message status : statuses.values()) {
      for (String error : status.texts(Pb.StatusResponse.ERRORS)) {
        if (error.contains(alarm)) {
          Matcher id = ALARM_MEMBER.matcher(error);
          ids.add(id.find() ? new BigInteger(id.group(1)).longValue() : 0);
        }
      }
    }
    return ids;
  }
}

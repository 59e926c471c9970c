package dev.kvorum.member.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusNote;
import dev.kvorum.api.healingpb.StatusQuery;
import dev.kvorum.api.placementpb.Fitness;
import dev.kvorum.api.placementpb.PlacementQuery;
import dev.kvorum.api.placementpb.PlacementReport;
import dev.kvorum.env.Bytes;
import dev.kvorum.env.Clock;
import dev.kvorum.env.Loop;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.member.config.RaftOptions;
import dev.kvorum.member.request.Reply;
import dev.kvorum.state.membership.ClusterMember;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Finds out how the other members are, and publishes a [PeerView]: which links work and how long they take, what each
/// member runs and serves, and its health and progress. Owned by the raft loop, which never waits for the disk.
///
/// In each round, members that know each other to run Kvorum send each other a note ([NoteExchange]). A member whose
/// notes do not arrive is asked instead, which costs several times as much. So is a member that has failed a probe,
/// because its notes do not show that it accepts requests, such as the lease renewals that a leader gets.
///
/// A question does not wait for the one before, so a link that comes back is noticed at the next round. A member
/// without a connection gets one question at a time: a paused member, or a proxy before a cut link, queues the
/// connection of each question, and the member must serve them all when it is back.
public final class PeerMonitor {
  private static final Logger LOG = LoggerFactory.getLogger(PeerMonitor.class);

  /// Every Kvorum since 0.2.0 answers it, also during its start.
  public static final PeerMethod<StatusQuery, MemberStatus> STATUS =
      new PeerMethod<>("status", StatusQuery.parser(), MemberStatus.parser());

  /// For a Kvorum that makes reports, but does not add them to its status.
  public static final PeerMethod<PlacementQuery, PlacementReport> REPORT =
      new PeerMethod<>("placement", PlacementQuery.parser(), PlacementReport.parser());

  public static final int ROUNDS_PER_ELECTION = 2;

  /// A link is down after this many rounds without an answer.
  private static final int SILENT_ROUNDS = 3;

  /// etcd is asked once in this many rounds while it stays connected, because a question to it takes three requests.
  private static final int ROUNDS_FOR_ETCD = 6;

  private final long clusterId;
  private final PeerLinks links;
  private final Loop loop;
  private final Clock clock;
  private final RaftOptions raft;
  private final Supplier<List<ClusterMember>> others;
  private final PeerQuestion<MemberStatus> question;
  private final Map<Long, PeerRecord> records = new TreeMap<>();
  private Listener listener = Listener.NONE;
  private Supplier<@Nullable MemberStatus> ownStatus = () -> null;
  private long rounds;
  private long questions;
  private volatile PeerView view = PeerView.EMPTY;

  /// Called on the monitor's loop, when the view is up to date.
  public interface Listener {
    Listener NONE = new Listener() {};

    default void roundBegins() {}

    default void reported(PlacementReport report) {}
  }

  public PeerMonitor(
      long clusterId, PeerLinks links, Loop loop, Clock clock, MemberConfig config,
      Supplier<List<ClusterMember>> others) {
    this.clusterId = clusterId;
    this.links = links;
    this.loop = loop;
    this.clock = clock;
    this.raft = config.raft();
    this.others = others;
    this.question =
        STATUS.question(
            StatusQuery.newBuilder().addAllCallerPeerUrls(config.advertised().peer()).setWantsReport(true).build());
  }

  /// Any thread.
  ///
  /// @param status called on the monitor's loop; gives null while this member has none
  public void start(Listener told, Supplier<@Nullable MemberStatus> status) {
    loop.execute(
        () -> {
          listener = told;
          ownStatus = status;
          round();
        });
  }

  /// Any thread.
  public PeerView view() {
    return view;
  }

  /// Asks `members` now. Any thread.
  ///
  /// @param then runs on the monitor's loop, when the view has the answer or the failure of each
  public void refresh(List<ClusterMember> members, Runnable then) {
    loop.execute(() -> ask(members, then));
  }

  /// Takes the note of another member. Any thread. A note that is unreadable, or finds the loop full, is lost.
  public void receive(Bytes encoded) {
    try {
      StatusNote note = StatusNote.parseFrom(encoded.array());
      loop.offerShort(() -> keep(note));
    } catch (InvalidProtocolBufferException e) {
      LOG.atDebug().addKeyValue("error", e.getMessage()).log("dropped an unreadable status of a peer");
    }
  }

  /// Whether an answer at that time shows that a link works now.
  public boolean isRecent(long answeredNanos) {
    return answeredNanos - recentNanos() >= 0;
  }

  public long roundNanos() {
    return raft.electionNanos() / ROUNDS_PER_ELECTION;
  }

  private long recentNanos() {
    return clock.nanos() - SILENT_ROUNDS * roundNanos();
  }

  private void round() {
    loop.schedule(roundNanos(), this::round);
    List<ClusterMember> members = others.get();
    Set<Long> ids = new HashSet<>();
    List<ClusterMember> asked = new ArrayList<>();
    rounds++;
    for (ClusterMember member : members) {
      ids.add(member.id());
      if (isDue(member)) {
        asked.add(member);
      }
    }
    records.keySet().retainAll(ids);
    publish();
    listener.roundBegins();
    sendNotes();
    if (!asked.isEmpty()) {
      ask(asked, () -> {});
    }
  }

  private void sendNotes() {
    MemberStatus status = records.isEmpty() ? null : ownStatus.get();
    if (status == null) {
      return;
    }
    NoteExchange.OwnStatus own = NoteExchange.OwnStatus.of(status);
    for (Map.Entry<Long, PeerRecord> peer : records.entrySet()) {
      NoteExchange notes = peer.getValue().notes();
      if (notes != null) {
        links.tell(peer.getKey(), Bytes.wrap(notes.next(own, clock.nanos()).toByteArray()));
      }
    }
  }

  /// A note is overdue half a round after the next one should have come.
  private long noteNanos() {
    return roundNanos() * 3 / 2;
  }

  private boolean isDue(ClusterMember member) {
    PeerRecord record = recordOf(member.id());
    long activeSinceNanos = links.activeSinceNanos(member.id());
    if (activeSinceNanos == PeerLinks.INACTIVE) {
      return !record.hasOpenQuestion();
    }
    if (record.hasToldSince(activeSinceNanos) && record.hasToldSince(clock.nanos() - noteNanos())) {
      return false;
    }
    return !record.isStillEtcd(activeSinceNanos) || rounds % ROUNDS_FOR_ETCD == 0;
  }

  private PeerRecord recordOf(long member) {
    return records.computeIfAbsent(member, id -> new PeerRecord(id, clusterId, new NoteExchange(noteNanos())));
  }

  private void ask(List<ClusterMember> members, Runnable then) {
    long number = ++questions;
    members.forEach(member -> recordOf(member.id()).asked(number));
    long sentNanos = clock.nanos();
    Survey.<MemberStatus>take(
        members, (member, reply) -> links.ask(member.id(), question, raft.questionTimeoutNanos(), reply), loop,
        answer -> keep(answer, number, sentNanos), all -> then.run());
  }

  private void keep(StatusNote note) {
    PeerRecord record = records.get(note.getMemberId());
    NoteExchange notes = record == null ? null : record.notes();
    if (record == null || notes == null) {
      return;
    }
    long nowNanos = clock.nanos();
    NoteExchange.Told told = notes.take(note, nowNanos);
    if (told == null || links.hasFailedProbe(note.getMemberId())) {
      return;
    }
    if (record.told(told.sinceNanos(), nowNanos) && record.answered(told.status())) {
      keep(note.getMemberId(), told.status().getReport(), told.sinceNanos());
    }
  }

  private void keep(Survey.Answer<MemberStatus> answer, long number, long sentNanos) {
    ClusterMember member = answer.member();
    PeerRecord record = recordOf(member.id());
    if (!record.ended(number, sentNanos)) {
      return;
    }
    boolean runs =
        switch (answer) {
          case Survey.Given<MemberStatus> given -> record.answered(given.value());
          case Survey.Missing<MemberStatus> missing -> record.refused(missing.why());
        };
    if (!runs) {
      publish();
    } else if (answer instanceof Survey.Given<MemberStatus> given && given.value().hasReport()) {
      keep(member.id(), given.value().getReport(), sentNanos);
    } else if (record.serves(REPORT)) {
      publish();
      askForReport(member);
    } else {
      keep(member.id(), PlacementReport.newBuilder().setMemberId(member.id()).setFitness(Fitness.NO_REPORTS).build(),
          sentNanos);
    }
  }

  private void keep(long id, PlacementReport report, long sentNanos) {
    if (report.getMemberId() == id && recordOf(id).reported(report, sentNanos, clock.nanos())) {
      publish();
      listener.reported(report);
    }
  }

  private void askForReport(ClusterMember member) {
    long sentNanos = clock.nanos();
    links.ask(
        member.id(), REPORT.question(PlacementQuery.getDefaultInstance()), raft.questionTimeoutNanos(),
        Reply.on(loop, report -> keep(member.id(), report, sentNanos), why -> {}));
  }

  private void publish() {
    long recentNanos = recentNanos();
    List<PeerState> all = new ArrayList<>();
    records.forEach(
        (id, record) -> all.add(record.state(links.activeSinceNanos(id) != PeerLinks.INACTIVE, recentNanos)));
    view = new PeerView(List.copyOf(all));
  }
}

package dev.kvorum.member.corruption;

import dev.kvorum.api.EtcdException;
import dev.kvorum.member.apply.ApplyLoop;
import dev.kvorum.member.maintenance.KeyHasher;
import dev.kvorum.member.peer.PeerApi.KeyHash;
import dev.kvorum.member.peer.PeerLinks;
import dev.kvorum.member.peer.PeerQuestion;
import dev.kvorum.member.peer.Survey;
import dev.kvorum.member.read.ReadIndex;
import dev.kvorum.member.request.Caller;
import dev.kvorum.member.request.Login;
import dev.kvorum.member.request.Reply;
import dev.kvorum.member.write.Proposals;
import dev.kvorum.state.alarm.AlarmType;
import dev.kvorum.state.membership.MemberIds;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// What the corruption checks ask of this member and of the others. On the apply loop.
///
/// @param timeoutNanos how long another member may take for an answer
public record ClusterHashes(
    long memberId, ApplyLoop applyLoop, ReadIndex readIndex, KeyHasher hasher, Proposals proposals, PeerLinks links,
    long timeoutNanos) {
  private static final Logger LOG = LoggerFactory.getLogger(ClusterHashes.class);

  /// The hash of this member's own keys at `revision`, 0 for the current one.
  void hash(long revision, Reply<KeyHash> reply) {
    hasher.hash(revision, reply);
  }

  /// Asks all other members, learners included, for their hash at `revision`.
  void askOthers(long revision, Consumer<List<Survey.Answer<KeyHash>>> then) {
    PeerQuestion<KeyHash> question = (peer, reply) -> peer.hashKv(Caller.LOCAL, revision, reply);
    Survey.<KeyHash>take(
        applyLoop.machine().membership().view().others(memberId),
        (other, reply) -> links.ask(other.id(), question, timeoutNanos, reply),
        applyLoop.loop(),
        survey -> {
          survey.missing().forEach(missing -> warnOf(missing, revision));
          then.accept(survey.answers());
        });
  }

  private void warnOf(Survey.Missing<KeyHash> missing, long revision) {
    LOG.atWarn()
        .addKeyValue("local-member-id", MemberIds.toHex(memberId))
        .addKeyValue("requested-revision", revision)
        .addKeyValue("remote-peer-endpoint", missing.member().peerUrlsOrNone())
        .addKeyValue("error", missing.why().text())
        .log("failed hash kv request");
  }

  /// The revisions of this member's latest compactions, oldest first.
  List<Long> hashedCompactions() {
    return applyLoop.machine().keys().hashedCompactions();
  }

  /// Runs `then` once this member has applied everything that was committed when it was asked.
  void whenUpToDate(Runnable then, Consumer<EtcdException> refused) {
    readIndex.await(Caller.member(applyLoop.loop()), then, refused);
  }

  /// Raises the CORRUPT alarm for `member`, or for 0 if the wrong member is unknown. The outcome is not awaited,
  /// because the next check raises the alarm again.
  void accuse(long member) {
    proposals.propose(
        Login.MEMBER,
        new Request.Alarm(Request.Alarm.Action.ACTIVATE, member, AlarmType.CORRUPT), outcome -> {}, why -> {});
  }
}

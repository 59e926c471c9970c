package dev.kvorum.sim.judge;

import dev.kvorum.raft.Message;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.LongFunction;
import java.util.function.LongPredicate;
import java.util.function.ToLongFunction;

/// Listens to the votes that members send.
///
/// What it judges holds of each vote by itself, whether or not harm comes of it: a member votes for *one candidate a
/// term*, restarts or not (Raft paper §5.2), and only for one whose log is *up to date*, as far as its own goes
/// (§5.4.1). Nobody stands for election who has still to apply a change of the configuration that he knows to be committed
/// (etcd raft): he would ask the wrong members.
public final class VoteJudge {
  private final BiConsumer<String, String> found;
  private final LogJudge logs;
  private final LongFunction<String> names;
  private final ToLongFunction<Message.Vote> committed;

  /// By voter and term: for whom it votes.
  private final Map<Long, Map<Long, Long>> votes = new HashMap<>();

  /// By candidate and term: what it has said of its log.
  private final Map<Long, Map<Long, Message.Vote>> asked = new HashMap<>();

  /// By member: the highest term in which a leader has sent it a commit index.
  private final Map<Long, Long> leaderTerms = new HashMap<>();

  /// @param found hears the promise that was broken, and how
  /// @param logs knows what voters hold
  /// @param names of members, by id
  /// @param committed the present commit index of the candidate; 0 if that is unknown
  public VoteJudge(
      BiConsumer<String, String> found, LogJudge logs, LongFunction<String> names,
      ToLongFunction<Message.Vote> committed) {
    this.found = found;
    this.logs = logs;
    this.names = names;
    this.committed = committed;
  }

  /// `message` is on its way.
  public void sent(Message message) {
    switch (message) {
      case Message.Vote asks -> {
        asked.computeIfAbsent(asks.from(), none -> new HashMap<>()).put(asks.term(), asks);
        judgeOneVote(asks.from(), asks.term(), asks.from());
        judgeConfiguration(asks);
      }
      case Message.Append append -> leaderTerms.merge(append.to(), append.term(), Math::max);
      case Message.Heartbeat heartbeat -> leaderTerms.merge(heartbeat.to(), heartbeat.term(), Math::max);
      case Message.InstallSnapshot snapshot -> leaderTerms.merge(snapshot.to(), snapshot.term(), Math::max);
      case Message.VoteResponse answers when !answers.reject() -> {
        judgeOneVote(answers.from(), answers.term(), answers.to());
        judgeUpToDate(answers);
      }
      default -> {}
    }
  }

  /// Forgets the votes of `voter` for itself in the terms after `termOfCopy` that it has not won. Only the candidate's
  /// own process counts such a vote, so the vote elects no leader after that process has ended.
  ///
  /// @return whether there was such a vote
  public boolean forgetLostCandidacies(long voter, long termOfCopy, LongPredicate hasWonTerm) {
    Map<Long, Long> byTerm = votes.get(voter);
    return byTerm != null
        && byTerm.entrySet()
            .removeIf(
                vote -> vote.getValue() == voter && vote.getKey() > termOfCopy && !hasWonTerm.test(vote.getKey()));
  }

  private void judgeOneVote(long voter, long term, long candidate) {
    Long other = votes.computeIfAbsent(voter, none -> new HashMap<>()).putIfAbsent(term, candidate);
    if (other != null && other != candidate) {
      found.accept(
          "one vote a term",
          "%s votes in term %d for %s, having voted for %s"
              .formatted(names.apply(voter), term, names.apply(candidate), names.apply(other)));
    }
  }

  /// A request for votes waits for a sync. A leader of that term or a later one can raise the commit index meanwhile.
  private void judgeConfiguration(Message.Vote asks) {
    if (leaderTerms.getOrDefault(asks.from(), 0L) >= asks.term()) {
      return;
    }
    String candidate = names.apply(asks.from());
    Long change = logs.changeToApply(candidate, committed.applyAsLong(asks));
    if (change != null) {
      found.accept(
          "candidates go by the configuration",
          "%s stands in term %d and has still to apply entry %d".formatted(candidate, asks.term(), change));
    }
  }

  /// What the voter has logged since it voted is of the vote's term.
  private void judgeUpToDate(Message.VoteResponse answer) {
    Message.Vote asks = asked.getOrDefault(answer.to(), Map.of()).get(answer.term());
    LogJudge.Position has = logs.lastBefore(names.apply(answer.from()), answer.term());
    if (asks == null || has == null) {
      return;
    }
    LogJudge.Position offered = new LogJudge.Position(asks.lastIndex(), asks.lastTerm());
    if (offered.compareTo(has) < 0) {
      found.accept(
          "votes go to logs that are up to date",
          "%s, whose log ends with %s, votes in term %d for %s, whose ends with %s"
              .formatted(names.apply(answer.from()), has, answer.term(), names.apply(answer.to()), offered));
    }
  }
}

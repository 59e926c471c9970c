package dev.kvorum.healing.join;

import dev.kvorum.api.healingpb.Obstacle;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.GoDuration;
import dev.kvorum.member.bootstrap.DamageRemedy;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/// Every reason for which a member waits, with what happens next or what an operator must do.
public final class Obstacles {
  private static final String RETRY = "the member tries again";
  private static final String RECOVER =
      "the member waits for the others. If a majority is lost, " + DamageRemedy.RECOVERY;
  private static final String BY_HAND =
      "if the other members have a quorum, replace this member with `etcdctl member remove`, `etcdctl member add` and"
          + " an empty data directory";
  private static final String ADD_REPLICA =
      "add this read replica with `etcdctl member add --learner` and an empty data directory, after you have removed"
          + " any earlier member with its peer URL. Keep its data unless the voters have a quorum";

  private Obstacles() {}

  public static Obstacle of(String why, String next) {
    return Obstacle.newBuilder().setWhy(why).setNext(next).build();
  }

  public static String describe(Obstacle obstacle) {
    return obstacle.getWhy() + "; " + obstacle.getNext();
  }

  public static Obstacle temporary(String why) {
    return of(why, RETRY);
  }

  // ---- Found by the member that waits ----

  static Obstacle notAllEmpty(String answers) {
    return of(
        "no cluster answers, and not all listed members are known to be empty: " + answers,
        "start all members of --initial-cluster, with the same list, token and --backup-auto-restore");
  }

  static Obstacle noCluster(Answers answers) {
    return of(
        "no cluster answers, and this member founds none, because there has been one: " + answers.describe(),
        (answers.others().isEmpty()
                ? "follow the advice of an earlier finding, or restore a backup"
                : "start the other members. If they are lost, " + DamageRemedy.RECOVERY)
            + ". Only to give up all data for a new, empty cluster, empty all data directories and restart all members"
            + " with --initial-cluster-state=auto");
  }

  static Obstacle notListed(MemberConfig config) {
    return of(
        "no cluster answers, and --initial-cluster does not list this member as " + config.name() + "="
            + String.join(",", config.advertised().peer()),
        "start the other members, or correct --initial-cluster");
  }

  static Obstacle noLeader(String answers) {
    return of("the cluster exists, but no leader answers: " + answers, RECOVER);
  }

  static Obstacle noOtherLeader() {
    return of("no other member leads the cluster", RECOVER);
  }

  public static Obstacle diskFailure(IOException cause) {
    return of("cannot use the data directory: " + cause.getMessage(), "free some space, or replace the disk");
  }

  static Obstacle otherCluster(String answers) {
    return of(
        "another cluster answers at the addresses of the members: " + answers,
        "decide which cluster is the right one. Stop the members of the other. Empty their data directories only if the"
            + " right one has a quorum");
  }

  static Obstacle removedLeader(String answers) {
    return otherCluster("its leader is one that this member has removed, for example in a recovery; " + answers);
  }

  static Obstacle unconfirmedCopy(MemberConfig config, String answers) {
    return of(
        "the data directory is a copy, which may lack acknowledged writes, and no leader confirms it: " + answers,
        "start the other members, and take removed members out of --initial-cluster. If the copy is current, or the"
            + " best data there is, remove the directory "
            + config.createdAtDir()
            + ". If the member still waits, stop all members and start them again");
  }

  static Obstacle removedCopy() {
    return of(
        "the data directory is a copy, and its member has been removed from the cluster",
        "disable this member. If the cluster has a quorum, you can empty the directory to add the member again");
  }

  static Obstacle otherOwner(String why) {
    return of(
        why,
        "stop this member. Give it its own volume, or another, empty data directory, and keep this one. If only a"
            + " minority then has data, " + DamageRemedy.RECOVERY);
  }

  static Obstacle setAsideLimit(Path root, int count) {
    return of(
        root + " holds " + count + " directories, which is the limit",
        "check the disk. Then remove directories from there, or raise --self-heal-max-set-aside");
  }

  static Obstacle backoff(long nanos) {
    return of(
        "this member has replaced its data less than " + GoDuration.format(nanos) + " ago",
        "the member tries again after that time. Check the disk");
  }

  public static Obstacle replacedWithoutFlag(String replacement) {
    return of(
        replacement + ", and this member has the old data",
        "start this member with --self-heal and --cluster-commands. It then sets its data aside, and joins");
  }

  public static Obstacle replacedWithOtherToken(String replacement) {
    return of(
        replacement + ", which has another --initial-cluster-token than this member",
        "start this member with the token of the other members. It then sets its data aside, and joins");
  }

  public static Obstacle replacedAfterRemoval(String replacement) {
    return of(
        replacement + ", and does not expect this member, for example because it was removed",
        "disable this member. To add it to that cluster, start it on an empty data directory");
  }

  // ---- Found by either side ----

  static Obstacle etcdMember(String member) {
    return of("self-healing is off, because " + member + " runs etcd, or a Kvorum without self-healing", BY_HAND);
  }

  static Obstacle otherProcess(List<String> peerUrls) {
    return of(
        "another process answers at " + String.join(",", peerUrls) + ", the peer URL of this member",
        "stop one of the two processes, or give it another name and URL");
  }

  // ---- Of a read replica ----

  static Obstacle noVoters(Answers answers) {
    return of(
        "no cluster answers, and a read replica founds none: " + answers.describe(),
        "start the voters, or correct --initial-cluster. If the voters are lost, " + DamageRemedy.RECOVERY);
  }

  static Obstacle voterAtUrl(ClusterMember voter) {
    return of(
        voter.describe() + " is a voter, and has the peer URL of this read replica",
        "start without --read-replica, or remove that member with `etcdctl member remove`");
  }

  static Obstacle knowsNoReplicas(String member) {
    return of(
        member + " runs etcd or an older Kvorum, which does not report its --max-learners",
        "upgrade all members. Or " + ADD_REPLICA);
  }

  static Obstacle leaderAddsNoReplicas() {
    return of(
        leaderNotAutomatic().getWhy(), "give all voters one of these flags, and the same token. Or " + ADD_REPLICA);
  }

  static Obstacle unknownLimit(ClusterMember member) {
    return of(
        member.describe() + " does not answer, so its --max-learners is unknown", "start that member, or remove it");
  }

  static Obstacle otherLimit(String member, int limit, int own, int needed) {
    return of(
        member + " has --max-learners=" + limit + ", and this read replica has " + own, setLimit(needed));
  }

  static Obstacle noRoomForReplica(int limit, int needed) {
    return of(
        "--max-learners=" + limit + " leaves no room for this read replica and for the replacement of a voter",
        setLimit(needed));
  }

  static Obstacle ownLimitTooLow(int limit, int learners) {
    return of("this read replica has --max-learners=" + limit + ", which the cluster exceeds", setLimit(learners));
  }

  private static String setLimit(int needed) {
    return "set --max-learners=" + needed + " on all members and read replicas, and restart them one at a time";
  }

  // ---- Found by the leader ----

  static Obstacle leaderNotAutomatic() {
    return of(
        "the leader runs without --self-heal or --initial-cluster-state=auto", "give all members one of these flags");
  }

  static Obstacle otherToken() {
    return of(
        "the leader has another --initial-cluster-token, so it may belong to another cluster",
        "correct the token or --initial-cluster");
  }

  static Obstacle nameTaken(ClusterMember holder) {
    return of(
        holder.describe() + " has the same name, and the peer URL " + String.join(",", holder.peerUrlsOrNone()),
        "choose another name, or remove that member with `etcdctl member remove`");
  }

  static Obstacle unreachable(List<String> peerUrls) {
    return of(
        "the leader cannot reach this member at " + String.join(",", peerUrls),
        RETRY + ". If this lasts, check the DNS, the firewall and the peer certificates");
  }

  static Obstacle otherLearner(ClusterMember learner) {
    return of(
        learner.describe() + " is a learner, and members join one at a time",
        RETRY + ". Remove that learner if it is gone");
  }

  static Obstacle noRoomForVoter(List<ClusterMember> learners, int limit) {
    return of(
        learners.getLast().describe() + " is a learner, and --max-learners=" + limit + " leaves no room for another",
        RETRY + ". Remove a learner that is gone, or set --max-learners=" + (learners.size() + 1) + " on all members");
  }

  static Obstacle noHealthyMajority(int healthy, int voters) {
    return of(
        "only " + healthy + " of " + voters + " members are healthy",
        "the member waits for the others. If a majority has lost its data, stop the damaged members, so that no member"
            + " leads. Then " + DamageRemedy.RECOVERY);
  }

  static Obstacle noRoom(long databaseBytes, long walBytes) {
    return of(
        "the disk has no room for a new WAL of " + ByteSize.text(walBytes) + " and a copy of the database of "
            + ByteSize.text(databaseBytes) + " beside the old data",
        "free some space, or enlarge the volume");
  }

  static Obstacle disagreement(String members) {
    return of(
        "the leader holds other keys than " + members,
        "unless a majority settles this, decide which member has the right data. With --cluster-commands on all"
            + " members, save its snapshot and run `etcdctl cluster restore --snapshot`. Otherwise stop all members,"
            + " run `etcdutl recover` on that one, and move the data of the others away");
  }
}

package dev.kvorum.sim.client;

import dev.kvorum.api.EtcdError;
import dev.kvorum.env.Bytes;
import dev.kvorum.member.request.Login;
import dev.kvorum.sim.cluster.Cluster;
import dev.kvorum.sim.cluster.Node;
import dev.kvorum.sim.world.Scheduler;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.AuthRequest.Permission;
import dev.kvorum.state.request.Request;
import java.util.List;
import java.util.SplittableRandom;

/// Enables authentication, grants and revokes a user's permission, and tests it. Once a change is acknowledged, it must
/// be in force on every member.
///
/// Each user is new, and is abandoned after a change with an unknown outcome, which could still be applied.
public final class RightsClient {
  private static final long TIMEOUT_NANOS = 10_000_000_000L;
  private static final int TRIES = 4;
  private static final Bytes KEY = Bytes.utf8("k00");

  /// Users and roles stay in the database, so a long run could fill a small quota with them.
  private static final int QUOTA_BYTES_PER_USER = 512;

  private final Cluster cluster;
  private final Scheduler scheduler;
  private final SplittableRandom random;
  private final Caller caller;

  public RightsClient(Cluster cluster, SplittableRandom random) {
    this.cluster = cluster;
    this.scheduler = cluster.scheduler();
    this.random = random;
    this.caller = new Caller(cluster, random.split(), "rights");
  }

  public void begin() {
    scheduler.spawn(
        null,
        "rights",
        () -> {
          found();
          long usersMax = cluster.scenario().extras().quotaBytes() / QUOTA_BYTES_PER_USER;
          for (int i = 0; i < usersMax && !cluster.isHealing(); i++) {
            scheduler.sleep(random.nextLong(2_000_000_000L));
            live("user" + i, "role" + i);
          }
        });
  }

  private void found() {
    for (AuthRequest request : List.of(addUser("root"), new AuthRequest.UserGrantRole("root", "root"),
        new AuthRequest.Enable())) {
      while (!cluster.isHealing() && !isDone(request)) {
        scheduler.sleep(random.nextLong(500_000_000L));
      }
    }
  }

  private static AuthRequest addUser(String name) {
    return new AuthRequest.UserAdd(name, "", new AuthRequest.UserAdd.Options(true), "");
  }

  /// One user, from the first right to the loss of it.
  private void live(String user, String role) {
    int type = random.nextBoolean() ? Permission.READ : Permission.READ_WRITE;
    Permission permission = new Permission(type, KEY, Bytes.EMPTY);
    if (!isDone(addUser(user))
        || !isDone(new AuthRequest.RoleAdd(role))
        || !isDone(new AuthRequest.RoleGrantPermission(role, permission))) {
      return;
    }
    tries(user, false);
    if (isDone(new AuthRequest.UserGrantRole(user, role))) {
      tries(user, true);
      AuthRequest end =
          switch (random.nextInt(4)) {
            case 0 -> new AuthRequest.UserRevokeRole(user, role);
            case 1 -> new AuthRequest.RoleDelete(role);
            case 2 -> new AuthRequest.RoleRevokePermission(role, KEY, Bytes.EMPTY);
            default -> new AuthRequest.UserDelete(user);
          };
      if (isDone(end)) {
        tries(user, false);
      }
    }
  }

  /// Whether the request has certainly been applied, now or earlier.
  private boolean isDone(AuthRequest request) {
    Node node = cluster.anyUp(random);
    if (node == null) {
      return false;
    }
    Heard heard = caller.ask(node, TIMEOUT_NANOS, (member, from, reply) -> member.auth().ask(request, from, reply));
    boolean done =
        heard instanceof Heard.Answered
            || heard instanceof Heard.Refused refused && refused.why().error() == EtcdError.USER_ALREADY_EXIST;
    scheduler.trace().event(scheduler.now(), "rights", node.name() + " " + request + (done ? " done" : " unknown"));
    return done;
  }

  /// Has `user` read from several members, linearizably.
  private void tries(String user, boolean may) {
    for (int i = 0; i < TRIES; i++) {
      Node node = cluster.anyUp(random);
      if (node != null) {
        Request.Range range = Request.Range.of(KEY, Bytes.EMPTY);
        Heard heard =
            caller.ask(
                node,
                TIMEOUT_NANOS,
                (member, from, reply) -> member.kv().range(range, from.as(new Login(user, 0)), reply));
        judge(node, user, may, heard);
      }
    }
  }

  private void judge(Node node, String user, boolean may, Heard heard) {
    boolean denied = heard instanceof Heard.Refused refused && refused.why().error() == EtcdError.PERMISSION_DENIED;
    scheduler.trace().event(scheduler.now(), "rights", node.name() + " " + user + (denied ? " denied" : " not denied"));
    if (may && denied) {
      cluster.found("rights", node.name() + " refuses " + user + " what was granted before he asked");
    }
    if (!may && heard instanceof Heard.Answered) {
      cluster.found("rights", node.name() + " answers " + user + ", who had no right to ask any more, or yet");
    }
  }
}

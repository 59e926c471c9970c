package dev.kvorum.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.kvorum.api.EtcdError;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.auth.Identity;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.AuthRequest.Permission;
import dev.kvorum.state.request.Request;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// What entries about users and roles do, by etcd's rules.
class AuthApplyTest {
  private static final String HASH = "aGFzaA=="; // "hash"

  @TempDir Path directory;
  @AutoClose private StateRig rig;

  @BeforeEach
  void thereAreRootAndAUserWithARole() throws IOException {
    rig = new StateRig(directory.resolve("db"));
    for (AuthRequest request : List.of(
        addUser("root"),
        new AuthRequest.UserGrantRole("root", "root"),
        addUser("ann"),
        new AuthRequest.RoleAdd("reader"),
        new AuthRequest.RoleGrantPermission("reader", permission(Permission.READ, "a", "c")),
        new AuthRequest.UserGrantRole("ann", "reader"))) {
      assertThat(rig.apply(request).refusal()).isNull();
    }
  }

  private static AuthRequest.UserAdd addUser(String name) {
    return new AuthRequest.UserAdd(name, "", null, HASH);
  }

  private static Permission permission(int type, String key, String end) {
    return new Permission(type, Bytes.utf8(key), Bytes.utf8(end));
  }

  private long revision() {
    return rig.state.auth().view().revision();
  }

  private @Nullable EtcdError refusal(String user, Request request) throws IOException {
    var refusal = rig.applyAs(user, request).refusal();
    return refusal == null ? null : Objects.requireNonNull(refusal.error());
  }

  private static Request put(String key) {
    return Request.Put.of(Bytes.utf8(key), Bytes.utf8("v"));
  }

  @Test
  void recordsAreTheBytesThatEtcdWrites() throws IOException {
    assertThat(rig.bucket(BucketName.AUTH)).containsOnly(Map.entry(hex("authRevision"), "0000000000000007"));
    assertThat(rig.bucket(BucketName.AUTH_USERS))
        .containsEntry(hex("root"), "0a04726f6f74" + "120468617368" + "1a04726f6f74" + "2200");
    assertThat(rig.bucket(BucketName.AUTH_ROLES))
        .containsOnly(Map.entry(hex("reader"), "0a06726561646572" + "1206" + "120161" + "1a0163"));
    rig.apply(new AuthRequest.Enable());
    assertThat(rig.bucket(BucketName.AUTH))
        .containsOnly(Map.entry(hex("authRevision"), "0000000000000007"), Map.entry(hex("authEnabled"), "01"));
  }

  private static String hex(String text) {
    return Bytes.utf8(text).toString();
  }

  static Stream<Arguments> changes() {
    return Stream.of(
        Arguments.of(1, addUser("new")),
        Arguments.of(1, new AuthRequest.UserDelete("ann")),
        Arguments.of(1, new AuthRequest.UserChangePassword("ann", "", HASH)),
        Arguments.of(1, new AuthRequest.UserGrantRole("ann", "root")),
        Arguments.of(0, new AuthRequest.UserGrantRole("ann", "reader")),
        Arguments.of(1, new AuthRequest.UserRevokeRole("ann", "reader")),
        Arguments.of(1, new AuthRequest.RoleAdd("new")),
        Arguments.of(1, new AuthRequest.RoleDelete("reader")),
        Arguments.of(1, new AuthRequest.RoleGrantPermission("reader", permission(Permission.READ, "a", "c"))),
        Arguments.of(1, new AuthRequest.RoleRevokePermission("reader", Bytes.utf8("a"), Bytes.utf8("c"))),
        Arguments.of(0, new AuthRequest.Enable()),
        Arguments.of(0, new AuthRequest.Disable()),
        Arguments.of(0, new AuthRequest.Status()));
  }

  @ParameterizedTest
  @MethodSource("changes")
  void whatChangesUsersOrRolesRaisesTheRevision(int by, AuthRequest request) throws IOException {
    long before = revision();
    assertThat(refusal("", request)).isNull();
    assertThat(revision()).isEqualTo(before + by);
    rig.commit();
    rig.crashAndReopen();
    assertThat(revision()).as("of the file").isEqualTo(before + by);
  }

  @Test
  void switchingOffRaisesItTooAndSwitchingOnTwiceIsFine() throws IOException {
    rig.apply(new AuthRequest.Enable());
    long before = revision();
    assertThat(refusal("root", new AuthRequest.Enable())).isNull();
    assertThat(revision()).isEqualTo(before);
    assertThat(refusal("root", new AuthRequest.Disable())).isNull();
    assertThat(revision()).isEqualTo(before + 1);
  }

  static Stream<Arguments> refusedChanges() {
    return Stream.of(
        Arguments.of(EtcdError.USER_EMPTY, addUser("")),
        Arguments.of(EtcdError.USER_ALREADY_EXIST, addUser("ann")),
        Arguments.of(EtcdError.NO_PASSWORD_USER, new AuthRequest.UserAdd("new", "", null, "no base64")),
        Arguments.of(EtcdError.NO_PASSWORD_USER, new AuthRequest.UserAdd("new", "", null, "aGFzaA")),
        Arguments.of(EtcdError.USER_NOT_FOUND, new AuthRequest.UserDelete("nobody")),
        Arguments.of(EtcdError.USER_NOT_FOUND, new AuthRequest.UserChangePassword("nobody", "", HASH)),
        Arguments.of(EtcdError.USER_NOT_FOUND, new AuthRequest.UserGrantRole("nobody", "reader")),
        Arguments.of(EtcdError.ROLE_NOT_FOUND, new AuthRequest.UserGrantRole("ann", "none")),
        Arguments.of(EtcdError.USER_NOT_FOUND, new AuthRequest.UserRevokeRole("nobody", "reader")),
        Arguments.of(EtcdError.ROLE_NOT_GRANTED, new AuthRequest.UserRevokeRole("ann", "none")),
        Arguments.of(EtcdError.ROLE_EMPTY, new AuthRequest.RoleAdd("")),
        Arguments.of(EtcdError.ROLE_ALREADY_EXIST, new AuthRequest.RoleAdd("reader")),
        Arguments.of(EtcdError.ROLE_NOT_FOUND, new AuthRequest.RoleDelete("none")),
        Arguments.of(EtcdError.PERMISSION_NOT_GIVEN, new AuthRequest.RoleGrantPermission("reader", null)),
        Arguments.of(EtcdError.INVALID_AUTH_MGMT, new AuthRequest.RoleGrantPermission("none", permission(0, "", ""))),
        Arguments.of(EtcdError.INVALID_AUTH_MGMT, new AuthRequest.RoleGrantPermission("none", permission(0, "b", "a"))),
        Arguments.of(EtcdError.ROLE_NOT_FOUND, new AuthRequest.RoleGrantPermission("none", permission(0, "b", "\0"))),
        Arguments.of(EtcdError.ROLE_NOT_FOUND, new AuthRequest.RoleRevokePermission("none", Bytes.EMPTY, Bytes.EMPTY)),
        Arguments.of(
            EtcdError.PERMISSION_NOT_GRANTED,
            new AuthRequest.RoleRevokePermission("reader", Bytes.utf8("a"), Bytes.EMPTY)),
        Arguments.of(EtcdError.INVALID_AUTH_MGMT, new AuthRequest.UserDelete("root")),
        Arguments.of(EtcdError.INVALID_AUTH_MGMT, new AuthRequest.UserRevokeRole("root", "root")),
        Arguments.of(EtcdError.INVALID_AUTH_MGMT, new AuthRequest.RoleDelete("root")),
        Arguments.of(EtcdError.USER_NOT_FOUND, new AuthRequest.UserGet("nobody")),
        Arguments.of(EtcdError.ROLE_NOT_FOUND, new AuthRequest.RoleGet("root")));
  }

  @ParameterizedTest
  @MethodSource("refusedChanges")
  void aRefusedChangeLeavesNothing(EtcdError why, AuthRequest request) throws IOException {
    rig.apply(new AuthRequest.Enable());
    int before = rig.hash();
    assertThat(refusal("root", request)).isEqualTo(why);
    assertThat(rig.hash()).isEqualTo(before);
  }

  @Test
  void rootHasToBeThereBeforeAuthenticationIsSwitchedOn() throws IOException {
    rig.apply(new AuthRequest.UserRevokeRole("root", "root"));
    assertThat(refusal("", new AuthRequest.Enable())).isEqualTo(EtcdError.ROOT_ROLE_NOT_EXIST);
    rig.apply(new AuthRequest.UserDelete("root"));
    assertThat(refusal("", new AuthRequest.Enable())).isEqualTo(EtcdError.ROOT_USER_NOT_EXIST);
    assertThat(rig.state.auth().view().isEnabled()).isFalse();
  }

  @Test
  void aDeletedRoleIsTakenFromItsUsers() throws IOException {
    rig.apply(new AuthRequest.RoleDelete("reader"));
    assertThat(rig.apply(new AuthRequest.UserGet("ann")).response())
        .isEqualTo(new Response.Names(1, List.of()));
  }

  @Test
  void aPermissionForTheSameKeysTakesThePlaceOfTheOneBefore() throws IOException {
    rig.apply(new AuthRequest.RoleGrantPermission("reader", permission(Permission.WRITE, "b", "")));
    rig.apply(new AuthRequest.RoleGrantPermission("reader", permission(Permission.WRITE, "a", "c")));
    rig.apply(new AuthRequest.RoleGrantPermission("reader", permission(Permission.READ, "a", "b")));
    assertThat(rig.apply(new AuthRequest.RoleGet("reader")).response())
        .isEqualTo(
            new Response.Permissions(
                1,
                List.of(
                    permission(Permission.WRITE, "a", "c"),
                    permission(Permission.READ, "a", "b"),
                    permission(Permission.WRITE, "b", ""))));
  }

  @Test
  void whoWasRecognizedBeforeAChangeHasToBeRecognizedAnew() throws IOException {
    rig.apply(new AuthRequest.Enable());
    Identity ann = rig.state.auth().view().identity("ann");
    Request read = Request.Range.of(Bytes.utf8("a"), Bytes.EMPTY);
    assertThat(rig.applyAs(ann, read).refusal()).isNull();
    rig.applyAs("root", addUser("other"));
    assertThat(Objects.requireNonNull(rig.applyAs(ann, read).refusal()).error())
        .isEqualTo(EtcdError.AUTH_OLD_REVISION);
    assertThat(refusal("ann", read)).isNull();
  }

  @Test
  void whoIsRefusedHearsNothingOfTheData() throws IOException {
    rig.apply(new AuthRequest.Enable());
    rig.apply(new Request.Alarm(Request.Alarm.Action.ACTIVATE, 7, dev.kvorum.state.alarm.AlarmType.NOSPACE));
    assertThat(refusal("ann", put("x"))).isEqualTo(EtcdError.PERMISSION_DENIED);
    assertThat(refusal("", put("x"))).isEqualTo(EtcdError.USER_EMPTY);
    assertThat(refusal("root", put("x"))).isEqualTo(EtcdError.NO_SPACE);
  }

  /// Otherwise a user with write permission for one key could delete other keys, or prevent their deletion.
  @Test
  void aLeaseBelongsToWhoMayWriteAllItsKeys() throws IOException {
    rig.apply(new AuthRequest.RoleGrantPermission("reader", permission(Permission.WRITE, "mine", "")));
    rig.apply(new Request.LeaseGrant(60, 5));
    rig.apply(new AuthRequest.Enable());
    Request attach = new Request.Put(Bytes.utf8("mine"), Bytes.utf8("v"), 5, false, false, false);
    assertThat(refusal("ann", attach)).isNull();
    assertThat(refusal("root", new Request.Put(Bytes.utf8("other"), Bytes.utf8("v"), 5, false, false, false))).isNull();
    assertThat(refusal("ann", attach)).isEqualTo(EtcdError.PERMISSION_DENIED);
    assertThat(refusal("ann", new Request.Txn(List.of(), List.of(), List.of((Request.Op) attach))))
        .isEqualTo(EtcdError.PERMISSION_DENIED);
    assertThat(refusal("ann", new Request.LeaseRevoke(5))).isEqualTo(EtcdError.PERMISSION_DENIED);
    assertThat(refusal("root", new Request.LeaseRevoke(5))).isNull();
  }

  @Test
  void usersMaySeeThemselvesAndTheirRolesAndRootAll() throws IOException {
    rig.apply(new AuthRequest.Enable());
    assertThat(refusal("ann", new AuthRequest.UserGet("ann"))).isNull();
    assertThat(refusal("ann", new AuthRequest.RoleGet("reader"))).isNull();
    assertThat(refusal("ann", new AuthRequest.UserGet("root"))).isEqualTo(EtcdError.PERMISSION_DENIED);
    assertThat(refusal("ann", new AuthRequest.RoleGet("none"))).isEqualTo(EtcdError.PERMISSION_DENIED);
    assertThat(refusal("ann", new AuthRequest.UserList())).isEqualTo(EtcdError.PERMISSION_DENIED);
    assertThat(refusal("gone", new AuthRequest.UserList())).isEqualTo(EtcdError.USER_NOT_FOUND);
    assertThat(refusal("", new AuthRequest.RoleList())).isEqualTo(EtcdError.USER_EMPTY);
    assertThat(rig.applyAs("root", new AuthRequest.UserList()).response())
        .isEqualTo(new Response.Names(1, List.of("ann", "root")));
  }

  /// Read off a real etcd: an entry at index 8 gave a token that ends in 7.
  @Test
  void everyMemberMakesTheSameToken() throws IOException {
    rig.apply(new AuthRequest.Enable());
    assertThat(rig.index).isEqualTo(7);
    ApplyOutcome outcome = rig.applyAs("", new AuthRequest.Authenticate("ann", "", "drawn"));
    assertThat(outcome.effects()).containsExactly(new Effect.SignedIn("ann", "drawn.7"));
    assertThat(outcome.response())
        .isEqualTo(new Response.SignedIn(1, rig.state.auth().view().identity("ann"), "drawn.7"));
    assertThat(outcome.toString()).doesNotContain("drawn");
    assertThat(refusal("", new AuthRequest.Authenticate("nobody", "", "drawn"))).isEqualTo(EtcdError.AUTH_FAILED);
  }

  @Test
  void aUserWithoutPasswordNeverSignsIn() throws IOException {
    rig.apply(new AuthRequest.UserAdd("bot", "", new AuthRequest.UserAdd.Options(true), ""));
    rig.apply(new AuthRequest.UserChangePassword("bot", "", HASH));
    assertThat(rig.bucket(BucketName.AUTH_USERS)).containsEntry(hex("bot"), "0a03626f74" + "22020801");
    rig.apply(new AuthRequest.Enable());
    assertThat(refusal("", new AuthRequest.Authenticate("bot", "", "t"))).isEqualTo(EtcdError.AUTH_FAILED);
  }

  @Test
  void deletedUsersAndThoseWithANewPasswordAreSignedOut() throws IOException {
    assertThat(rig.apply(new AuthRequest.UserChangePassword("ann", "", HASH)).effects())
        .contains(new Effect.SignedOut("ann"));
    assertThat(rig.apply(new AuthRequest.UserDelete("ann")).effects()).contains(new Effect.SignedOut("ann"));
  }
}

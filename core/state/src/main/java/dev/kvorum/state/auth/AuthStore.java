package dev.kvorum.state.auth;

import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.backend.Backend;
import dev.kvorum.state.backend.BucketName;
import dev.kvorum.state.backend.WriteBatch;
import dev.kvorum.state.request.AuthRequest;
import dev.kvorum.state.request.AuthRequest.Permission;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The users and roles: in memory, and in the buckets `auth`, `authUsers` and `authRoles`.
///
/// A change either fails without effect or raises the auth revision by one, which makes earlier identities stale. Only
/// AuthEnable leaves the revision unchanged.
///
/// Owned by the apply loop, save for [#view].
public final class AuthStore {
  /// The user, and the role, that may do everything.
  public static final String ROOT = "root";

  static final Comparator<String> BY_BYTES = Comparator.comparing(Bytes::utf8);

  private static final Bytes REVISION = Bytes.utf8("authRevision");
  private static final Bytes ENABLED = Bytes.utf8("authEnabled");
  private static final List<Permission> ROOT_PERMISSIONS =
      List.of(new Permission(Permission.READ_WRITE, Bytes.EMPTY, Bytes.wrap(new byte[1])));

  private final TreeMap<String, User> users = new TreeMap<>(BY_BYTES);
  private final TreeMap<String, Role> roles = new TreeMap<>(BY_BYTES);
  private boolean enabled;
  private long revision;
  private long heapBytes;
  private volatile AuthView view = new AuthView(false, 0, users, roles);

  private AuthStore() {}

  /// @throws dev.kvorum.state.backend.UnappliableException when the buckets have a malformed record
  public static AuthStore load(Backend backend) throws IOException {
    AuthStore store = new AuthStore();
    byte[] enabled = backend.get(BucketName.AUTH, ENABLED);
    byte[] revision = backend.get(BucketName.AUTH, REVISION);
    store.enabled = enabled != null && enabled.length == 1 && enabled[0] == 1;
    store.revision = revision == null || revision.length != Long.BYTES ? 0 : ByteBuffer.wrap(revision).getLong();
    backend.forEach(BucketName.AUTH_USERS, (ignored, record) -> store.keep(User.decode(record)));
    backend.forEach(BucketName.AUTH_ROLES, (ignored, record) -> store.keep(Role.decode(record)));
    if (store.revision == 0) {
      store.raiseRevision(backend.batch()); // as any member does with a new file
    }
    store.publish();
    return store;
  }

  /// About what the users and roles take on the heap.
  public long heapBytes() {
    return heapBytes;
  }

  /// As of the last change. Any thread.
  public AuthView view() {
    return view;
  }

  // ---- Queries ----

  /// All users, by name.
  public List<String> userNames() {
    return List.copyOf(users.keySet());
  }

  /// All roles, by name.
  public List<String> roleNames() {
    return List.copyOf(roles.keySet());
  }

  /// @throws EtcdException when there is no such user
  public User user(String name) {
    return found(users.get(name), EtcdError.USER_NOT_FOUND);
  }

  /// What the role `name` allows.
  ///
  /// @throws EtcdException when there is no such role
  public List<Permission> permissions(String name) {
    List<Permission> granted = role(name).permissions();
    return name.equals(ROOT) ? ROOT_PERMISSIONS : granted;
  }

  private Role role(String name) {
    return found(roles.get(name), EtcdError.ROLE_NOT_FOUND);
  }

  private static <T> T found(@Nullable T there, EtcdError otherwise) {
    if (there == null) {
      throw EtcdException.of(otherwise);
    }
    return there;
  }

  // ---- Changes ----

  /// @throws EtcdException when it is refused, with nothing done
  public void apply(WriteBatch batch, AuthRequest.Change change) {
    switch (change) {
      case AuthRequest.Enable ignored -> enable(batch);
      case AuthRequest.Disable ignored -> disable(batch);
      case AuthRequest.UserAdd add -> add(batch, add);
      case AuthRequest.UserDelete delete -> delete(batch, delete);
      case AuthRequest.UserChangePassword password -> changePassword(batch, password);
      case AuthRequest.UserGrantRole grant -> grant(batch, grant);
      case AuthRequest.UserRevokeRole revoke -> revoke(batch, revoke);
      case AuthRequest.RoleAdd add -> add(batch, add);
      case AuthRequest.RoleDelete delete -> delete(batch, delete);
      case AuthRequest.RoleGrantPermission grant -> grant(batch, grant);
      case AuthRequest.RoleRevokePermission revoke -> revoke(batch, revoke);
    }
    publish();
  }

  private void enable(WriteBatch batch) {
    if (!enabled) {
      require(found(users.get(ROOT), EtcdError.ROOT_USER_NOT_EXIST).has(ROOT), EtcdError.ROOT_ROLE_NOT_EXIST);
      setEnabled(batch, true);
    }
  }

  private void disable(WriteBatch batch) {
    if (enabled) {
      setEnabled(batch, false);
      raiseRevision(batch);
    }
  }

  private void add(WriteBatch batch, AuthRequest.UserAdd add) {
    require(!add.name().isEmpty(), EtcdError.USER_EMPTY);
    require(!users.containsKey(add.name()), EtcdError.USER_ALREADY_EXIST);
    Bytes hash = add.noPassword() ? Bytes.EMPTY : decoded(add.hashedPassword());
    AuthRequest.UserAdd.Options options =
        add.options() == null ? new AuthRequest.UserAdd.Options(false) : add.options();
    put(batch, new User(add.name(), hash, List.of(), options));
    raiseRevision(batch);
  }

  private void delete(WriteBatch batch, AuthRequest.UserDelete delete) {
    require(!(enabled && delete.name().equals(ROOT)), EtcdError.INVALID_AUTH_MGMT);
    heapBytes -= user(delete.name()).heapBytes();
    users.remove(delete.name());
    batch.delete(BucketName.AUTH_USERS, Bytes.utf8(delete.name()));
    raiseRevision(batch);
  }

  private void changePassword(WriteBatch batch, AuthRequest.UserChangePassword change) {
    User user = user(change.name());
    Bytes hash = user.noPassword() ? Bytes.EMPTY : decoded(change.hashedPassword());
    put(batch, new User(user.name(), hash, user.roles(), user.options()));
    raiseRevision(batch);
  }

  /// The role `root` can be granted even if it does not exist.
  private void grant(WriteBatch batch, AuthRequest.UserGrantRole grant) {
    User user = user(grant.user());
    require(grant.role().equals(ROOT) || roles.containsKey(grant.role()), EtcdError.ROLE_NOT_FOUND);
    if (!user.has(grant.role())) {
      put(batch, user.with(grant.role()));
      raiseRevision(batch);
    }
  }

  private void revoke(WriteBatch batch, AuthRequest.UserRevokeRole revoke) {
    boolean locksOut = enabled && revoke.name().equals(ROOT) && revoke.role().equals(ROOT);
    require(!locksOut, EtcdError.INVALID_AUTH_MGMT);
    User user = user(revoke.name());
    require(user.has(revoke.role()), EtcdError.ROLE_NOT_GRANTED);
    put(batch, user.without(revoke.role()));
    raiseRevision(batch);
  }

  private void add(WriteBatch batch, AuthRequest.RoleAdd add) {
    require(!add.name().isEmpty(), EtcdError.ROLE_EMPTY);
    require(!roles.containsKey(add.name()), EtcdError.ROLE_ALREADY_EXIST);
    put(batch, new Role(add.name(), List.of()));
    raiseRevision(batch);
  }

  private void delete(WriteBatch batch, AuthRequest.RoleDelete delete) {
    require(!(enabled && delete.role().equals(ROOT)), EtcdError.INVALID_AUTH_MGMT);
    heapBytes -= role(delete.role()).heapBytes();
    roles.remove(delete.role());
    batch.delete(BucketName.AUTH_ROLES, Bytes.utf8(delete.role()));
    for (User user : List.copyOf(users.values())) {
      if (user.has(delete.role())) {
        put(batch, user.without(delete.role()));
      }
    }
    raiseRevision(batch);
  }

  private void grant(WriteBatch batch, AuthRequest.RoleGrantPermission grant) {
    Permission permission = found(grant.permission(), EtcdError.PERMISSION_NOT_GIVEN);
    require(!permission.key().isEmpty() && !permission.keys().isEmpty(), EtcdError.INVALID_AUTH_MGMT);
    change(batch, grant.name(), role -> role.with(permission));
  }

  private void revoke(WriteBatch batch, AuthRequest.RoleRevokePermission revoke) {
    change(
        batch,
        revoke.role(),
        role -> {
          Role less = role.without(revoke.key(), revoke.rangeEnd());
          require(less.permissions().size() < role.permissions().size(), EtcdError.PERMISSION_NOT_GRANTED);
          return less;
        });
  }

  private void change(WriteBatch batch, String role, UnaryOperator<Role> changed) {
    put(batch, changed.apply(role(role)));
    raiseRevision(batch);
  }

  private static void require(boolean holds, EtcdError otherwise) {
    if (!holds) {
      throw EtcdException.of(otherwise);
    }
  }

  /// Decodes base64 as Go does: line breaks are allowed, and padding is required.
  private static Bytes decoded(String hash) {
    String text = hash.replace("\r", "").replace("\n", "");
    require(text.length() % 4 == 0, EtcdError.NO_PASSWORD_USER);
    try {
      return Bytes.wrap(Base64.getDecoder().decode(text));
    } catch (IllegalArgumentException e) {
      throw EtcdException.of(EtcdError.NO_PASSWORD_USER);
    }
  }

  private void put(WriteBatch batch, User user) {
    keep(user);
    batch.put(BucketName.AUTH_USERS, Bytes.utf8(user.name()), user.encode());
  }

  private void put(WriteBatch batch, Role role) {
    keep(role);
    batch.put(BucketName.AUTH_ROLES, Bytes.utf8(role.name()), role.encode());
  }

  private void keep(User user) {
    User old = users.put(user.name(), user);
    heapBytes += user.heapBytes() - (old == null ? 0 : old.heapBytes());
  }

  private void keep(Role role) {
    Role old = roles.put(role.name(), role);
    heapBytes += role.heapBytes() - (old == null ? 0 : old.heapBytes());
  }

  private void setEnabled(WriteBatch batch, boolean on) {
    enabled = on;
    batch.put(BucketName.AUTH, ENABLED, Bytes.wrap(new byte[] {(byte) (on ? 1 : 0)}));
  }

  private void raiseRevision(WriteBatch batch) {
    revision++;
    batch.put(BucketName.AUTH, REVISION, Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(revision).array()));
  }

  private void publish() {
    view = new AuthView(enabled, revision, users, roles);
  }
}

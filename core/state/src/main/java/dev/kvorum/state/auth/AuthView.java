package dev.kvorum.state.auth;

import dev.kvorum.env.Bytes;
import dev.kvorum.state.request.AuthRequest.Permission;
import java.util.Map;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/// Users and roles at one moment. Any thread.
public final class AuthView {
  private final boolean enabled;
  private final long revision;
  private final Map<String, User> users;
  private final Map<String, Role> roles;
  /// Computed on a user's first request. Only existing users are cached, so invented names cannot fill it.
  private final ConcurrentHashMap<String, Rights> rights = new ConcurrentHashMap<>();
  /// Zero until it is computed. Two threads may both compute it.
  private volatile long usersHash;
  private volatile long rolesHash;

  AuthView(boolean enabled, long revision, Map<String, User> users, Map<String, Role> roles) {
    this.enabled = enabled;
    this.revision = revision;
    this.users = Map.copyOf(users);
    this.roles = Map.copyOf(roles);
  }

  /// Whether authentication is enabled. While it is disabled, every request is allowed.
  public boolean isEnabled() {
    return enabled;
  }

  /// Counts the changes of users and roles.
  public long revision() {
    return revision;
  }

  public @Nullable User user(String name) {
    return users.get(name);
  }

  public SortedSet<String> userNames() {
    return new TreeSet<>(users.keySet());
  }

  /// The identity of user `name` at the current auth revision.
  public Identity identity(String name) {
    return new Identity(name, revision);
  }

  /// Null when there is no such user.
  @Nullable Rights rights(String name) {
    Rights known = rights.get(name);
    if (known != null) {
      return known;
    }
    User user = users.get(name);
    return user == null ? null : rights.computeIfAbsent(name, ignored -> rightsOf(user));
  }

  private Rights rightsOf(User user) {
    Rights all = new Rights(user.has(AuthStore.ROOT));
    for (String name : user.roles()) {
      Role role = roles.get(name);
      if (role != null) {
        for (Permission permission : role.permissions()) {
          all.add(permission);
        }
      }
    }
    return all;
  }

  /// Covers names and roles, and whether authentication is on. Password hashes do not count, because each member of
  /// etcd 3.4 has salted them itself.
  public long usersHash() {
    if (usersHash == 0) {
      usersHash =
          users.values().stream()
              .mapToLong(user -> hash(new User(user.name(), Bytes.EMPTY, user.roles(), user.options()).encode()))
              .sum();
    }
    return usersHash + (enabled ? 1 : 0);
  }

  public long rolesHash() {
    if (rolesHash == 0) {
      rolesHash = roles.values().stream().mapToLong(role -> hash(role.encode())).sum();
    }
    return rolesHash;
  }

  private static long hash(Bytes record) {
    return Integer.toUnsignedLong(Bytes.crc32c(record.array())) << 1;
  }

  /// Members that have applied the same entries have equal ones.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof AuthView that
        && enabled == that.enabled
        && revision == that.revision
        && users.equals(that.users)
        && roles.equals(that.roles);
  }

  @Override
  public int hashCode() {
    return Objects.hash(enabled, revision, users, roles);
  }

  @Override
  public String toString() {
    return "AuthView[enabled=" + enabled + ", revision=" + revision + ", users=" + userNames() + "]";
  }
}

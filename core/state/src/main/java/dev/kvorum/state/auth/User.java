package dev.kvorum.state.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.authpb.UserAddOptions;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.backend.UnappliableException;
import dev.kvorum.state.request.AuthRequest.UserAdd;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// A user account.
///
/// @param passwordHash the bcrypt string; empty for a user without a password
/// @param roles by name, in order
/// @param options null for users that are older than this field; the record must stay the same as on other members
public record User(String name, Bytes passwordHash, List<String> roles, UserAdd.@Nullable Options options) {

  /// Whether this user is known by certificate alone.
  public boolean noPassword() {
    return options != null && options.noPassword();
  }

  public boolean has(String role) {
    return roles.contains(role);
  }

  User with(String role) {
    TreeSet<String> more = new TreeSet<>(AuthStore.BY_BYTES);
    more.addAll(roles);
    more.add(role);
    return new User(name, passwordHash, List.copyOf(more), options);
  }

  User without(String role) {
    return new User(name, passwordHash, roles.stream().filter(other -> !other.equals(role)).toList(), options);
  }

  /// About what the user takes on the heap, also in the maps of the store and of its view.
  long heapBytes() {
    long roleBytes = roles.stream().mapToLong(role -> 48 + 2L * role.length()).sum();
    return 240 + 2L * name.length() + passwordHash.size() + roleBytes;
  }

  Bytes encode() {
    var out = dev.kvorum.api.authpb.User.newBuilder()
        .setName(ByteString.copyFromUtf8(name))
        .setPassword(ByteString.copyFrom(passwordHash.array()))
        .addAllRoles(roles);
    if (options != null) {
      out.setOptions(UserAddOptions.newBuilder().setNoPassword(options.noPassword()));
    }
    return Bytes.wrap(out.build().toByteArray());
  }

  static User decode(Bytes record) throws UnappliableException {
    try {
      var in = dev.kvorum.api.authpb.User.parseFrom(record.array());
      return new User(
          in.getName().toStringUtf8(),
          Bytes.wrap(in.getPassword().toByteArray()),
          List.copyOf(in.getRolesList()),
          in.hasOptions() ? new UserAdd.Options(in.getOptions().getNoPassword()) : null);
    } catch (InvalidProtocolBufferException e) {
      throw new UnappliableException("the authUsers bucket holds what is no user: " + e.getMessage(), e);
    }
  }

  /// Omits the hash, which must not be logged.
  @Override
  public String toString() {
    return "User[name=" + name + ", roles=" + roles + "]";
  }
}

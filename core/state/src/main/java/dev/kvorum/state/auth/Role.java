package dev.kvorum.state.auth;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.backend.UnappliableException;
import dev.kvorum.state.request.AuthRequest.Permission;
import java.util.ArrayList;
import java.util.List;

/// What several users may do.
///
/// @param permissions by key; those of one key in the order in which they were granted
public record Role(String name, List<Permission> permissions) {

  /// Grants `permission`, replacing one for the same keys. etcd compares only the first permission that starts at this
  /// key, so duplicates can occur. All members must reproduce that.
  Role with(Permission permission) {
    List<Permission> more = new ArrayList<>(permissions);
    int at = 0;
    while (at < more.size() && more.get(at).key().compareTo(permission.key()) < 0) {
      at++;
    }
    if (at < more.size() && isFor(more.get(at), permission.key(), permission.rangeEnd())) {
      more.set(at, permission);
    } else {
      while (at < more.size() && more.get(at).key().equals(permission.key())) {
        at++;
      }
      more.add(at, permission);
    }
    return new Role(name, List.copyOf(more));
  }

  Role without(Bytes key, Bytes rangeEnd) {
    return new Role(name, permissions.stream().filter(one -> !isFor(one, key, rangeEnd)).toList());
  }

  private static boolean isFor(Permission permission, Bytes key, Bytes rangeEnd) {
    return permission.key().equals(key) && permission.rangeEnd().equals(rangeEnd);
  }

  /// About what the role takes on the heap, also in the maps of the store and of its view.
  long heapBytes() {
    long permissionBytes = permissions.stream().mapToLong(one -> 112L + one.key().size() + one.rangeEnd().size()).sum();
    return 180 + 2L * name.length() + permissionBytes;
  }

  Bytes encode() {
    var out = dev.kvorum.api.authpb.Role.newBuilder().setName(ByteString.copyFromUtf8(name));
    for (Permission permission : permissions) {
      out.addKeyPermissionBuilder()
          .setPermTypeValue(permission.type())
          .setKey(ByteString.copyFrom(permission.key().array()))
          .setRangeEnd(ByteString.copyFrom(permission.rangeEnd().array()));
    }
    return Bytes.wrap(out.build().toByteArray());
  }

  static Role decode(Bytes record) throws UnappliableException {
    try {
      var in = dev.kvorum.api.authpb.Role.parseFrom(record.array());
      return new Role(
          in.getName().toStringUtf8(),
          in.getKeyPermissionList().stream()
              .map(one ->
                  new Permission(
                      one.getPermTypeValue(),
                      Bytes.wrap(one.getKey().toByteArray()),
                      Bytes.wrap(one.getRangeEnd().toByteArray())))
              .toList());
    } catch (InvalidProtocolBufferException e) {
      throw new UnappliableException("the authRoles bucket holds what is no role: " + e.getMessage(), e);
    }
  }
}

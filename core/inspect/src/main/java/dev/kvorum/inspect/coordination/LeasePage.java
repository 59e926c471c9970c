package dev.kvorum.inspect.coordination;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import dev.kvorum.api.EtcdError;
import dev.kvorum.api.EtcdException;
import dev.kvorum.api.inspectpb.LeaseInfo;
import dev.kvorum.api.inspectpb.LeasesRequest;
import dev.kvorum.api.inspectpb.LeasesResponse;
import dev.kvorum.env.Bytes;
import dev.kvorum.inspect.common.Inspection;
import dev.kvorum.member.request.Login;
import dev.kvorum.state.auth.AuthView;
import dev.kvorum.state.auth.Identity;
import dev.kvorum.state.auth.PermissionCheck;
import dev.kvorum.state.lease.Lease;
import dev.kvorum.state.lease.LeasesView;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Comparator;
import java.util.TreeSet;

/// One page of the leases that a user may see, or of the keys of one lease. It is read on a worker.
final class LeasePage {
  private static final int PREVIEW_KEYS = 5;
  private static final int PREVIEW_BYTES = 4096;

  private final LeasesView leases;
  private final AuthView rights;
  private final Identity user;
  private final int limit;
  private final LeasesResponse.Builder page = LeasesResponse.newBuilder();
  private long bytes;

  LeasePage(LeasesView leases, AuthView rights, Login login, int limit) {
    this.leases = leases;
    this.rights = rights;
    this.user = login.in(rights);
    this.limit = limit;
  }

  LeasesResponse.Builder read(LeasesRequest request) {
    ByteString start = request.getStart();
    if (request.getId() != 0) {
      listKeys(request.getId(), Bytes.wrap(start.toByteArray()));
    } else if (start.isEmpty() || start.size() == Long.BYTES) {
      listLeases(start.isEmpty() ? Long.MIN_VALUE : start.asReadOnlyByteBuffer().getLong());
    } else {
      throw Inspection.invalid("start must be the field next of the previous page");
    }
    return page;
  }

  private void listKeys(long id, Bytes start) {
    Lease lease =
        leases.all().filter(each -> each.id() == id).findAny().orElseThrow(EtcdError.LEASE_NOT_FOUND::exception);
    if (!mayReadKeys(lease)) {
      throw EtcdError.PERMISSION_DENIED.exception();
    }
    LeaseInfo.Builder info = add(lease);
    Bytes next =
        leases.visitKeys(
            lease,
            start,
            key -> addKey(info, key, limit, info.getKeysCount() == 0 ? Long.MAX_VALUE : AnswerLimits.PAGE_BYTES));
    page.setTotal(1).setNext(ByteString.copyFrom(next.array()));
  }

  private void listLeases(long firstId) {
    for (Lease lease : firstVisible(firstId)) {
      if (page.getLeasesCount() == limit || bytes >= AnswerLimits.PAGE_BYTES) {
        page.setNext(ByteString.copyFrom(ByteBuffer.allocate(Long.BYTES).putLong(lease.id()).array()));
        return;
      }
      LeaseInfo.Builder info = add(lease);
      long bytesMax = bytes + PREVIEW_BYTES;
      leases.visitKeys(lease, Bytes.EMPTY, key -> addKey(info, key, PREVIEW_KEYS, bytesMax));
    }
  }

  /// Counts the visible leases, and returns one more than a page has.
  ///
  /// Any user who knows the ID of a lease without keys may revoke it. etcd reveals such an ID only in LeaseLeases,
  /// which needs the right to read the keys of all leases.
  private Collection<Lease> firstVisible(long firstId) {
    boolean mayListAll = leases.all().allMatch(this::mayReadKeys);
    TreeSet<Lease> first = new TreeSet<>(Comparator.comparingLong(Lease::id));
    leases.all()
        .filter(lease -> mayListAll || (mayReadKeys(lease) && leases.keyCount(lease) > 0))
        .forEach(
            lease -> {
              page.setTotal(page.getTotal() + 1);
              if (lease.id() >= firstId && (first.size() <= limit || lease.id() < first.last().id())) {
                first.add(lease);
              }
              if (first.size() > limit + 1) {
                first.pollLast();
              }
            });
    return first;
  }

  /// @throws EtcdException if the user has to sign in again
  private boolean mayReadKeys(Lease lease) {
    EtcdError refusal =
        new PermissionCheck(rights, user, (id, spans) -> leases.allIn(lease, spans)).readingKeysOf(lease.id());
    if (refusal != null && refusal != EtcdError.PERMISSION_DENIED) {
      throw EtcdException.of(refusal);
    }
    return refusal == null;
  }

  private LeaseInfo.Builder add(Lease lease) {
    return page.addLeasesBuilder()
        .setId(lease.id())
        .setGrantedSeconds(lease.ttlSeconds())
        .setRemainingSeconds(LeaseLookup.UNKNOWN_SECONDS)
        .setKeyCount(leases.keyCount(lease));
  }

  /// Returns false if the key does not fit.
  private boolean addKey(LeaseInfo.Builder info, Bytes key, int keysMax, long pageBytesMax) {
    if (info.getKeysCount() == keysMax || bytes + key.size() > pageBytesMax) {
      return false;
    }
    info.addKeys(UnsafeByteOperations.unsafeWrap(key.array()));
    bytes += key.size();
    return true;
  }
}

package dev.kvorum.healing.join;

import dev.kvorum.env.Disk;
import dev.kvorum.member.bootstrap.MemberDirectory;
import dev.kvorum.member.bootstrap.NumberMarker;
import dev.kvorum.member.config.MemberConfig;
import dev.kvorum.state.membership.ClusterMember;
import dev.kvorum.state.membership.MemberIds;
import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// Remembers which addresses of `--initial-cluster` have lost their member.
///
/// A copy of the directory can then tell these from the addresses of members that were added after the copy was made.
public final class StaleList {
  private final Disk disk;
  private final MemberConfig config;

  /// The listed addresses that are known to have had a member. Null until the first [#record].
  private @Nullable Set<List<String>> occupied;

  public StaleList(Disk disk, MemberConfig config) {
    this.disk = disk;
    this.config = config;
  }

  /// Records nothing while a listed address has not had a member yet, because that member may still join.
  ///
  /// @param members those of a member that serves
  public void record(List<ClusterMember> members) throws IOException {
    if (occupied == null) {
      occupied = new LinkedHashSet<>(read(members));
    }
    List<List<String>> stale = withoutMember(members);
    config.cluster().initial().values().stream().filter(urls -> !stale.contains(urls)).forEach(occupied::add);
    if (stale.isEmpty() || !occupied.containsAll(stale)) {
      marker().clear();
    } else if (marker().first() != hash(stale) && disk.isDirectory(config.memberDir())) {
      marker().write(hash(stale));
    }
  }

  /// The listed addresses that none of `members` has, if exactly these are recorded. Otherwise none.
  List<List<String>> read(List<ClusterMember> members) throws IOException {
    List<List<String>> stale = withoutMember(members);
    return !stale.isEmpty() && marker().first() == hash(stale) ? stale : List.of();
  }

  private List<List<String>> withoutMember(List<ClusterMember> members) {
    return new TreeMap<>(config.cluster().initial()).values().stream()
        .filter(urls -> Statuses.memberAt(members, urls) == null)
        .toList();
  }

  private static long hash(List<List<String>> addresses) {
    return MemberIds.ofBootstrap(addresses.stream().flatMap(List::stream).toList(), "");
  }

  private NumberMarker marker() {
    return new MemberDirectory(disk, config).staleList();
  }
}

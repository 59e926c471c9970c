package dev.kvorum.embed.settings;

import dev.kvorum.env.ByteSize;
import dev.kvorum.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// What the application has set.
///
/// @param dataDir null for memory
/// @param memoryBytes of each member
/// @param flags by etcd's names, without dashes in front
/// @param memberFlags by the name of a member; they override `flags`
public record ClusterSettings(
    int members, @Nullable Path dataDir, long memoryBytes, boolean manualClock, Map<String, String> flags,
    Map<String, Map<String, String>> memberFlags) {
  static final String MEMBER_PREFIX = "member-";

  /// In memory, the files take half: the database, and its copy during a defragmentation.
  private static final int QUOTAS_IN_MEMORY = 4;

  private static final String QUOTA = "quota-backend-bytes";
  private static final Path DIRECTORY_IN_MEMORY = Path.of("/(in-memory)").toAbsolutePath();

  public ClusterSettings {
    flags = new LinkedHashMap<>(flags);
  }

  /// @throws IllegalArgumentException if a setting is not valid or contradicts another
  public List<MemberPlan> plans() {
    checkCombination();
    List<MemberPlan> plans = new ArrayList<>();
    boolean hasRemotePeers = firstFlag(FlagRules::meansRemotePeers) != null;
    long heapBytes = memoryBytes / (dataDir == null ? 2 : 1);
    for (int number = 1; number <= members; number++) {
      ServerConfig config = FlagReader.read(flagsOf(number), hasRemotePeers);
      checkQuota(config.backend().quotaBytes());
      plans.add(new MemberPlan(config, heapBytes, dataDir == null, hasRemotePeers, manualClock));
    }
    return plans;
  }

  private void checkCombination() {
    for (String name : memberFlags.keySet()) {
      if (members == 1 || IntStream.rangeClosed(1, members).noneMatch(each -> name.equals(MEMBER_PREFIX + each))) {
        String hint = members == 1 ? "use flag(...) for a single member" : "the last is " + MEMBER_PREFIX + members;
        throw new IllegalArgumentException("memberFlag names the unknown member \"" + name + "\"; " + hint);
      }
    }
    if (members > 1) {
      reject(FlagRules::needsOneMember, "is for a single member, and contradicts members(" + members + ")");
    }
    if (manualClock) {
      reject(FlagRules::opensSockets, "opens sockets, which wait in real time, and contradicts manualClock()");
    }
    if (dataDir == null) {
      reject(FlagRules::meansRemotePeers, "needs dataDir(...): a member in memory forgets its log and its votes");
      reject(FlagRules::namesFilesInDataDir, "writes files, and needs dataDir(...)");
    }
    if (!flags.containsKey("listen-client-urls")) {
      reject(FlagRules::needsClientListener, "has no effect without listen-client-urls");
    }
  }

  private void reject(Predicate<String> isWrong, String reason) {
    String flag = firstFlag(isWrong);
    if (flag != null) {
      throw new IllegalArgumentException(flag + " " + reason);
    }
  }

  private @Nullable String firstFlag(Predicate<String> matches) {
    return Stream.concat(Stream.of(flags), memberFlags.values().stream())
        .flatMap(some -> some.keySet().stream())
        .filter(matches)
        .findFirst()
        .orElse(null);
  }

  private void checkQuota(long quotaBytes) {
    long bytesMax = memoryBytes / QUOTAS_IN_MEMORY;
    if (dataDir == null && (quotaBytes < 0 || quotaBytes > bytesMax)) {
      throw new IllegalArgumentException(
          QUOTA + " of a member in memory must be at most a quarter of its memory, " + ByteSize.text(bytesMax)
              + "; raise memoryBytes(...) or set dataDir(...)");
    }
  }

  private Map<String, String> flagsOf(int number) {
    Map<String, String> all = new LinkedHashMap<>(flags);
    all.putAll(memberFlags.getOrDefault(MEMBER_PREFIX + number, Map.of()));
    Path directory = dataDir == null ? DIRECTORY_IN_MEMORY : dataDir;
    if (dataDir == null && all.getOrDefault(QUOTA, "0").equals("0")) {
      all.put(QUOTA, Long.toString(memoryBytes / QUOTAS_IN_MEMORY));
    }
    if (members > 1) {
      directory = directory.resolve(MEMBER_PREFIX + number);
      all.put("name", MEMBER_PREFIX + number);
      all.put("initial-advertise-peer-urls", peerUrl(number));
      all.put(
          "initial-cluster",
          IntStream.rangeClosed(1, members)
              .mapToObj(each -> MEMBER_PREFIX + each + "=" + peerUrl(each))
              .collect(Collectors.joining(",")));
    }
    all.put("data-dir", directory.toString());
    return all;
  }

  /// Only gives the member its ID: nothing listens there. The ports are those of etcd's examples of a local cluster.
  private static String peerUrl(int number) {
    return "http://127.0.0.1:" + (number > 6 ? 2380 + number : number * 10_000 + 2380);
  }
}

package dev.kvorum.client;

import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import java.util.ArrayList;
import java.util.List;

/// How one member does.
///
/// @param member its id
/// @param leader the id of the leader that it follows; 0 for none
/// @param raftIndex of the last entry in its log
/// @param databaseBytes on disk
/// @param databaseBytesInUse without free pages
/// @param quotaBytes which the database may take; 0 where the server does not say
public record Status(
    long member,
    String version,
    String storageVersion,
    long leader,
    long raftTerm,
    long raftIndex,
    long raftAppliedIndex,
    long databaseBytes,
    long databaseBytesInUse,
    long quotaBytes,
    boolean isLearner,
    List<String> errors) {
  public boolean isLeader() {
    return leader == member;
  }

  static Status read(ProtoReader in) throws WireFormatException {
    long[] numbers = new long[14];
    String version = "";
    String storageVersion = "";
    List<String> errors = new ArrayList<>();
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case 1 -> numbers[1] = memberInHeader(in);
        case 2 -> version = in.text();
        case 3, 4, 5, 6, 7, 9, 10, 12 -> numbers[field] = in.number();
        case 8 -> errors.add(in.text());
        case 11 -> storageVersion = in.text();
        default -> in.skip();
      }
    }
    return new Status(
        numbers[1], version, storageVersion, numbers[4], numbers[6], numbers[5], numbers[7], numbers[3], numbers[9],
        numbers[12], numbers[10] != 0, List.copyOf(errors));
  }

  private static long memberInHeader(ProtoReader in) throws WireFormatException {
    int outer = in.enter();
    long member = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      if (field == 2) {
        member = in.number();
      } else {
        in.skip();
      }
    }
    in.leave(outer);
    return member;
  }
}

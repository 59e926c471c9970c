package dev.kvorum.client;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.WireFormatException;
import java.util.ArrayList;
import java.util.List;

/// The status of one member.
///
/// @param member the member's ID
/// @param leader the id of the leader that it follows; 0 for none
/// @param raftIndex the member's Raft commit index
/// @param databaseBytes the size of the database on disk
/// @param databaseBytesInUse the size of the database without its free pages
/// @param quotaBytes the size limit of the database; 0 if the server does not report it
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
    long member = 0;
    long[] numbers = new long[Pb.StatusResponse.DB_SIZE_QUOTA + 1];
    String version = "";
    String storageVersion = "";
    List<String> errors = new ArrayList<>();
    for (int field = in.next(); field != 0; field = in.next()) {
      switch (field) {
        case Pb.StatusResponse.HEADER -> member = in.message().findNumber(Pb.ResponseHeader.MEMBER_ID);
        case Pb.StatusResponse.VERSION -> version = in.text();
        case Pb.StatusResponse.DB_SIZE, Pb.StatusResponse.LEADER, Pb.StatusResponse.RAFT_INDEX,
            Pb.StatusResponse.RAFT_TERM, Pb.StatusResponse.RAFT_APPLIED_INDEX, Pb.StatusResponse.DB_SIZE_IN_USE,
            Pb.StatusResponse.IS_LEARNER, Pb.StatusResponse.DB_SIZE_QUOTA -> numbers[field] = in.number();
        case Pb.StatusResponse.ERRORS -> errors.add(in.text());
        case Pb.StatusResponse.STORAGE_VERSION -> storageVersion = in.text();
        default -> in.skip();
      }
    }
    return new Status(
        member, version, storageVersion, numbers[Pb.StatusResponse.LEADER], numbers[Pb.StatusResponse.RAFT_TERM],
        numbers[Pb.StatusResponse.RAFT_INDEX], numbers[Pb.StatusResponse.RAFT_APPLIED_INDEX],
        numbers[Pb.StatusResponse.DB_SIZE], numbers[Pb.StatusResponse.DB_SIZE_IN_USE],
        numbers[Pb.StatusResponse.DB_SIZE_QUOTA], numbers[Pb.StatusResponse.IS_LEARNER] != 0, List.copyOf(errors));
  }
}

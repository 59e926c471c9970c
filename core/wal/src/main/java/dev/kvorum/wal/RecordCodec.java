package dev.kvorum.wal;

import static dev.kvorum.api.ProtoWriter.bytesAlwaysSize;
import static dev.kvorum.api.ProtoWriter.numberAlwaysSize;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoReader;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.raft.ConfState;
import dev.kvorum.raft.HardState;

/// The records that only the log has: metadata and snapshot marks (walpb), and the hard state as logs hold it.
final class RecordCodec {
  /// The tags of a record's fields, one byte each.
  static final byte TYPE_TAG = Pb.WalRecord.TYPE << 3;
  static final byte CRC_TAG = Pb.WalRecord.CRC << 3;
  static final byte DATA_TAG = Pb.WalRecord.DATA << 3 | ProtoReader.LENGTH_DELIMITED;

  /// Stands for all fields beyond those we know.
  private static final int OTHER_FIELD = 31;

  private RecordCodec() {}

  /// Both fields are always present.
  static byte[] encode(WalMetadata metadata) {
    ProtoWriter out = ProtoWriter.measured(numberAlwaysSize(Pb.Metadata.NODE_ID, metadata.nodeId())
        + numberAlwaysSize(Pb.Metadata.CLUSTER_ID, metadata.clusterId()));
    out.numberAlways(Pb.Metadata.NODE_ID, metadata.nodeId());
    out.numberAlways(Pb.Metadata.CLUSTER_ID, metadata.clusterId());
    return out.toByteArray();
  }

  static WalMetadata decodeMetadata(ProtoReader in) throws WireFormatException {
    long nodeId = 0;
    long clusterId = 0;
    int seen = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      seen |= 1 << Math.min(field, OTHER_FIELD);
      switch (field) {
        case Pb.Metadata.NODE_ID -> nodeId = in.number();
        case Pb.Metadata.CLUSTER_ID -> clusterId = in.number();
        default -> in.skip();
      }
    }
    require(has(seen, Pb.Metadata.NODE_ID) && has(seen, Pb.Metadata.CLUSTER_ID), "metadata lacks a field");
    return new WalMetadata(nodeId, clusterId);
  }

  /// Decodes a hard state, which must have exactly its three fields. The checksum does not cover the record's type, so
  /// one flipped bit could otherwise turn an entry into a hard state.
  static HardState decodeHardState(ProtoReader in) throws WireFormatException {
    long term = 0;
    long vote = 0;
    long commit = 0;
    int seen = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      seen |= 1 << Math.min(field, OTHER_FIELD);
      switch (field) {
        case Pb.HardState.TERM -> term = in.number();
        case Pb.HardState.VOTE -> vote = in.number();
        case Pb.HardState.COMMIT -> commit = in.number();
        default -> in.skip();
      }
    }
    require(seen == (1 << Pb.HardState.TERM | 1 << Pb.HardState.VOTE | 1 << Pb.HardState.COMMIT),
        "a hard state has three fields");
    return new HardState(term, vote, commit);
  }

  private static boolean has(int seen, int field) {
    return (seen & 1 << field) != 0;
  }

  private static void require(boolean condition, String message) throws WireFormatException {
    if (!condition) {
      throw new WireFormatException("proto: " + message);
    }
  }

  /// The mark at index 0 has no `conf_state`.
  static byte[] encode(WalSnapshot snapshot) {
    boolean hasConfState = snapshot.index() != 0;
    int confState = RaftCodec.sizeOf(snapshot.confState());
    ProtoWriter out = ProtoWriter.measured(numberAlwaysSize(Pb.WalSnapshot.INDEX, snapshot.index())
        + numberAlwaysSize(Pb.WalSnapshot.TERM, snapshot.term())
        + (hasConfState ? bytesAlwaysSize(Pb.WalSnapshot.CONF_STATE, confState) : 0));
    out.numberAlways(Pb.WalSnapshot.INDEX, snapshot.index());
    out.numberAlways(Pb.WalSnapshot.TERM, snapshot.term());
    if (hasConfState) {
      out.head(Pb.WalSnapshot.CONF_STATE, confState);
      RaftCodec.put(snapshot.confState(), out);
    }
    return out.toByteArray();
  }

  static WalSnapshot decodeSnapshot(ProtoReader in) throws WireFormatException {
    long index = 0;
    long term = 0;
    ConfState confState = ConfState.EMPTY;
    int seen = 0;
    for (int field = in.next(); field != 0; field = in.next()) {
      seen |= 1 << Math.min(field, OTHER_FIELD);
      switch (field) {
        case Pb.WalSnapshot.INDEX -> index = in.number();
        case Pb.WalSnapshot.TERM -> term = in.number();
        case Pb.WalSnapshot.CONF_STATE -> confState = RaftCodec.decodeConfState(in.message());
        default -> in.skip();
      }
    }
    require(has(seen, Pb.WalSnapshot.INDEX) && has(seen, Pb.WalSnapshot.TERM), "a snapshot's mark lacks a field");
    return new WalSnapshot(index, term, confState);
  }
}

package dev.kvorum.state;

import dev.kvorum.api.Encoded;
import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.env.Bytes;
import dev.kvorum.state.alarm.AlarmMember;
import dev.kvorum.state.request.AuthRequest;
import java.util.List;

/// Encodes etcd's response messages by hand, so that stored key values are sent without being decoded.
///
/// Headers of answers inside a txn hold the revision alone, and a nested txn's holds nothing, as in etcd.
public final class ResponseCodec {
  /// An answer without key values fits.
  private static final int SMALL_BYTES = 96;

  private ResponseCodec() {}

  /// The fields of a response header other than the revision.
  ///
  /// @param raftTerm the answering member's current term
  public record Responder(long clusterId, long memberId, long raftTerm) {}

  public static Encoded encode(Response response, Responder responder) {
    ProtoWriter out = new ProtoWriter(SMALL_BYTES);
    header(out, responder, response.revision());
    body(out, response);
    return out.finish();
  }

  /// The buffer size for a response with these records, without those that are spliced in by reference.
  public static int capacity(byte[][] kvs) {
    long size = 64;
    for (byte[] kv : kvs) {
      size += 8 + (kv.length < ProtoWriter.SPLICE_BYTES_MIN ? kv.length : 0);
    }
    return (int) Math.min(size, 64 << 20);
  }

  /// What follows the header.
  static void body(ProtoWriter out, Response response) {
    switch (response) {
      case Response.Range range -> body(out, range);
      case Response.Put put -> body(out, put);
      case Response.DeleteRange delete -> body(out, delete);
      case Response.Txn txn -> body(out, txn);
      case Response.LeaseGrant grant -> {
        out.number(Pb.LeaseGrantResponse.ID, grant.id());
        out.number(Pb.LeaseGrantResponse.TTL, grant.ttlSeconds());
      }
      case Response.Alarm alarm -> alarms(out, alarm.alarms());
      case Response.AuthStatus status -> {
        out.flag(Pb.AuthStatusResponse.ENABLED, status.enabled());
        out.number(Pb.AuthStatusResponse.AUTH_REVISION, status.authRevision());
      }
      case Response.SignedIn signedIn -> out.text(Pb.AuthenticateResponse.TOKEN, signedIn.token());
      case Response.Names names -> // lists of roles have the same field
          names.names().forEach(name -> out.splice(Pb.AuthUserListResponse.USERS, Bytes.utf8(name).array()));
      case Response.Permissions role -> role.permissions().forEach(permission -> permission(out, permission));
      case Response.Compact ignored -> {}
      case Response.LeaseRevoke ignored -> {}
      case Response.LeaseCheckpoint ignored -> {}
      case Response.Done ignored -> {}
    }
  }

  /// Writes the `ResponseHeader`, which has the same field number in every response.
  public static void header(ProtoWriter out, Responder responder, long revision) {
    int mark = out.open(Pb.RangeResponse.HEADER);
    out.number(Pb.ResponseHeader.CLUSTER_ID, responder.clusterId());
    out.number(Pb.ResponseHeader.MEMBER_ID, responder.memberId());
    out.number(Pb.ResponseHeader.REVISION, revision);
    out.number(Pb.ResponseHeader.RAFT_TERM, responder.raftTerm());
    out.close(mark);
  }

  private static void body(ProtoWriter out, Response.Range range) {
    keyValues(out, Pb.RangeResponse.KVS, range.kvs());
    out.flag(Pb.RangeResponse.MORE, range.more());
    out.number(Pb.RangeResponse.COUNT, range.count());
  }

  private static void body(ProtoWriter out, Response.Put put) {
    if (put.prevKv() != null) {
      out.splice(Pb.PutResponse.PREV_KV, put.prevKv());
    }
  }

  private static void body(ProtoWriter out, Response.DeleteRange delete) {
    out.number(Pb.DeleteRangeResponse.DELETED, delete.deleted());
    keyValues(out, Pb.DeleteRangeResponse.PREV_KVS, delete.prevKvs());
  }

  private static void body(ProtoWriter out, Response.Txn txn) {
    out.flag(Pb.TxnResponse.SUCCEEDED, txn.succeeded());
    for (Response.Op op : txn.responses()) {
      int mark = out.open(Pb.TxnResponse.RESPONSES);
      op(out, op);
      out.close(mark);
    }
  }

  static void op(ProtoWriter out, Response.Op op) {
    switch (op) {
      case Response.Range range -> {
        int mark = out.open(Pb.ResponseOp.RESPONSE_RANGE);
        nestedHeader(out, range.revision());
        body(out, range);
        out.close(mark);
      }
      case Response.Put put -> {
        int mark = out.open(Pb.ResponseOp.RESPONSE_PUT);
        nestedHeader(out, put.revision());
        body(out, put);
        out.close(mark);
      }
      case Response.DeleteRange delete -> {
        int mark = out.open(Pb.ResponseOp.RESPONSE_DELETE_RANGE);
        nestedHeader(out, delete.revision());
        body(out, delete);
        out.close(mark);
      }
      case Response.Txn txn -> {
        int mark = out.open(Pb.ResponseOp.RESPONSE_TXN);
        nestedHeader(out, 0);
        body(out, txn);
        out.close(mark);
      }
      case Response.Nothing ignored -> {}
    }
  }

  static void nestedHeader(ProtoWriter out, long revision) {
    int mark = out.open(Pb.RangeResponse.HEADER);
    out.number(Pb.ResponseHeader.REVISION, revision);
    out.close(mark);
  }

  private static void keyValues(ProtoWriter out, int field, byte[][] kvs) {
    for (byte[] kv : kvs) {
      out.splice(field, kv);
    }
  }

  private static void permission(ProtoWriter out, AuthRequest.Permission permission) {
    int mark = out.open(Pb.AuthRoleGetResponse.PERM);
    out.number(Pb.Permission.PERM_TYPE, permission.type());
    out.bytes(Pb.Permission.KEY, permission.key().array());
    out.bytes(Pb.Permission.RANGE_END, permission.rangeEnd().array());
    out.close(mark);
  }

  private static void alarms(ProtoWriter out, List<AlarmMember> alarms) {
    for (AlarmMember alarm : alarms) {
      int mark = out.open(Pb.AlarmResponse.ALARMS);
      out.number(Pb.AlarmMember.MEMBER_ID, alarm.memberId());
      out.number(Pb.AlarmMember.ALARM, alarm.type().number());
      out.close(mark);
    }
  }
}

package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Output;
import java.util.HexFormat;

/// Writes `-w fields`: a line for each field, `"Name" : value`.
///
/// @param isHex whether ids are hexadecimal
record Fields(Output out, boolean isHex) {
  /// The header of an answer. A revision stands there only if it says something.
  void header(Message answer) throws WireFormatException {
    Message header = answer.header();
    member("ClusterID", header.number(Pb.ResponseHeader.CLUSTER_ID));
    member("MemberID", header.number(Pb.ResponseHeader.MEMBER_ID));
    if (header.number(Pb.ResponseHeader.REVISION) > 0) {
      number("Revision", header.number(Pb.ResponseHeader.REVISION));
    }
    unsigned("RaftTerm", header.number(Pb.ResponseHeader.RAFT_TERM));
  }

  /// @param prefix `Prev` for what a key was before
  void pair(String prefix, Message pair) throws WireFormatException {
    quoted(prefix + "Key", pair.text(Pb.KeyValue.KEY));
    number(prefix + "CreateRevision", pair.number(Pb.KeyValue.CREATE_REVISION));
    number(prefix + "ModRevision", pair.number(Pb.KeyValue.MOD_REVISION));
    number(prefix + "Version", pair.number(Pb.KeyValue.VERSION));
    quoted(prefix + "Value", pair.text(Pb.KeyValue.VALUE));
    lease(prefix + "Lease", pair.number(Pb.KeyValue.LEASE));
  }

  /// An id of a member or cluster.
  void member(String name, long id) {
    bare(name, isHex ? Long.toHexString(id) : Long.toUnsignedString(id));
  }

  void lease(String name, long id) {
    bare(name, isHex ? HexFormat.of().toHexDigits(id) : Long.toString(id));
  }

  void number(String name, long value) {
    bare(name, Long.toString(value));
  }

  void unsigned(String name, long value) {
    bare(name, Long.toUnsignedString(value));
  }

  void quoted(String name, String value) {
    bare(name, GoText.quote(value));
  }

  void bare(String name, String value) {
    out.text("\"").text(name).text("\" : ").line(value);
  }
}

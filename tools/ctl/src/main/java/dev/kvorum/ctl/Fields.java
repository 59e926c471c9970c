package dev.kvorum.ctl;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Output;
import java.util.HexFormat;

/// Writes `-w fields`: a line for each field, `"Name" : value`.
///
/// @param isHex whether ids are hexadecimal
record Fields(Output out, boolean isHex) {
  /// The header of an answer, its field 1. A revision stands there only if it says something.
  void header(Message answer) throws WireFormatException {
    Message header = answer.message(1);
    member("ClusterID", header.number(1));
    member("MemberID", header.number(2));
    if (header.number(3) > 0) {
      number("Revision", header.number(3));
    }
    unsigned("RaftTerm", header.number(4));
  }

  /// @param prefix `Prev` for what a key was before
  void pair(String prefix, Message pair) throws WireFormatException {
    quoted(prefix + "Key", pair.text(1));
    number(prefix + "CreateRevision", pair.number(2));
    number(prefix + "ModRevision", pair.number(3));
    number(prefix + "Version", pair.number(4));
    quoted(prefix + "Value", pair.text(5));
    lease(prefix + "Lease", pair.number(6));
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

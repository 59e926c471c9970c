package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.ProtoWriter;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.cli.BadValueException;
import dev.kvorum.cli.ExitStatus;
import dev.kvorum.cli.GoText;
import dev.kvorum.cli.Invocation;
import dev.kvorum.cli.ToolException;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;

/// `lease grant`, `revoke`, `timetolive` and `list`.
///
/// Go's client has types of its own for the answers. So their header stands among the other fields in JSON, and is all
/// that there is in protobuf.
final class LeaseCommands {
  private LeaseCommands() {}

  static void grant(Invocation call) throws ToolException, IOException, InterruptedException {
    if (call.words().size() != 1) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, "lease grant command needs TTL argument");
    }
    ProtoWriter request = new ProtoWriter(16);
    try {
      request.number(Pb.LeaseGrantRequest.TTL, GoText.number(call.words().getFirst(), 10));
    } catch (BadValueException e) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, "bad TTL (" + e.getMessage() + ")");
    }
    try (Session session = Session.open(call)) {
      Message answer = ask(session, "grant", "Lease/LeaseGrant", request);
      Display display = session.display();
      switch (display.format()) {
        case SIMPLE ->
            call.out().line("lease " + hex(answer.number(Pb.LeaseGrantResponse.ID)) + " granted with TTL("
                + answer.number(Pb.LeaseGrantResponse.TTL) + "s)");
        case FIELDS -> showFields(display.fields(), answer);
        case JSON ->
            begin(display, answer)
                .number("ID", answer.number(Pb.LeaseGrantResponse.ID))
                .number("TTL", answer.number(Pb.LeaseGrantResponse.TTL))
                .text("Error", answer.text(Pb.LeaseGrantResponse.ERROR))
                .end('}')
                .line();
        default -> showHeader(display, answer);
      }
    }
  }

  static void revoke(Invocation call) throws ToolException, IOException, InterruptedException {
    if (call.words().size() != 1) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, "lease revoke command needs 1 argument");
    }
    long id = id(call);
    try (Session session = Session.open(call)) {
      Message answer = ask(session, "revoke", "Lease/LeaseRevoke", request(id));
      Display display = session.display();
      switch (display.format()) {
        case SIMPLE -> call.out().line("lease " + hex(id) + " revoked");
        case FIELDS -> display.fields().header(answer);
        case PROTOBUF ->
            throw new ToolException(
                ExitStatus.BAD_FEATURE, "marshal unsupported for type *clientv3.LeaseRevokeResponse");
        default -> display.whole(Shape.BARE, answer);
      }
    }
  }

  /// A failure says what has failed.
  private static Message ask(Session session, String doing, String method, ProtoWriter request)
      throws ToolException, InterruptedException {
    try {
      return session.ask(method, request);
    } catch (ToolException e) {
      throw e.status() == ExitStatus.BAD_CONNECTION
          ? e
          : new ToolException(ExitStatus.ERROR, "failed to " + doing + " lease (" + e.text() + ")");
    }
  }

  static void timeToLive(Invocation call) throws ToolException, IOException, InterruptedException {
    if (call.words().size() != 1) {
      throw new ToolException(ExitStatus.BAD_ARGUMENTS, "lease timetolive command needs lease ID as argument");
    }
    boolean hasKeys = call.truth("keys");
    ProtoWriter request = request(id(call));
    request.flag(Pb.LeaseTimeToLiveRequest.KEYS, hasKeys);
    try (Session session = Session.open(call)) {
      Message answer = askPatiently(session, "Lease/LeaseTimeToLive", request);
      Display display = session.display();
      switch (display.format()) {
        case SIMPLE -> call.out().line(remaining(answer, hasKeys));
        case FIELDS -> {
          showFields(display.fields(), answer);
          display.fields().number("GrantedTTL", answer.number(Pb.LeaseTimeToLiveResponse.GRANTED_TTL));
          answer.texts(Pb.LeaseTimeToLiveResponse.KEYS).forEach(key -> display.fields().quoted("Key", key));
        }
        case JSON -> {
          Json json =
              begin(display, answer)
                  .number("id", answer.number(Pb.LeaseTimeToLiveResponse.ID))
                  .number("ttl", answer.number(Pb.LeaseTimeToLiveResponse.TTL))
                  .number("granted-ttl", answer.number(Pb.LeaseTimeToLiveResponse.GRANTED_TTL))
                  .name("keys");
          keys(json, answer.messages(Pb.LeaseTimeToLiveResponse.KEYS)).end('}').line();
        }
        default -> showHeader(display, answer);
      }
    }
  }

  private static String remaining(Message answer, boolean hasKeys) throws WireFormatException {
    String lease = "lease " + hex(answer.number(Pb.LeaseTimeToLiveResponse.ID));
    long granted = answer.number(Pb.LeaseTimeToLiveResponse.GRANTED_TTL);
    long left = answer.number(Pb.LeaseTimeToLiveResponse.TTL);
    if (granted == 0 && left == -1) {
      return lease + " already expired";
    }
    String keys =
        hasKeys ? ", attached keys([" + String.join(" ", answer.texts(Pb.LeaseTimeToLiveResponse.KEYS)) + "])" : "";
    return lease + " granted with TTL(" + granted + "s), remaining(" + left + "s)" + keys;
  }

  private static Json keys(Json json, List<Message> keys) {
    if (keys.isEmpty()) {
      return json.bare("null");
    }
    json.begin('[');
    keys.forEach(key -> json.bytes(key.content()));
    return json.end(']');
  }

  static void list(Invocation call) throws ToolException, IOException, InterruptedException {
    try (Session session = Session.open(call)) {
      Message answer = askPatiently(session, "Lease/LeaseLeases", new ProtoWriter(0));
      Display display = session.display();
      List<Message> leases = answer.messages(Pb.LeaseLeasesResponse.LEASES);
      switch (display.format()) {
        case SIMPLE -> {
          call.out().line("found " + leases.size() + " leases");
          for (Message lease : leases) {
            call.out().line(hex(lease.number(Pb.LeaseStatus.ID)));
          }
        }
        case FIELDS -> {
          display.fields().header(answer);
          for (Message lease : leases) {
            display.fields().lease("ID", lease.number(Pb.LeaseStatus.ID));
          }
        }
        case JSON -> {
          Json json = begin(display, answer).name("leases").begin('[');
          for (Message lease : leases) {
            json.begin('{').number("id", lease.number(Pb.LeaseStatus.ID)).end('}');
          }
          json.end(']').end('}').line();
        }
        default -> showHeader(display, answer);
      }
    }
  }

  /// These requests have no timeout, and fail with their own exit status.
  private static Message askPatiently(Session session, String method, ProtoWriter request)
      throws ToolException, InterruptedException {
    try {
      return session.askPatiently(method, request);
    } catch (ToolException e) {
      throw new ToolException(ExitStatus.BAD_CONNECTION, e.text());
    }
  }

  /// The one word of a call, as a lease's id.
  static long id(Invocation call) throws ToolException {
    try {
      return GoText.number(call.words().getFirst(), 16);
    } catch (BadValueException e) {
      throw new ToolException(
          ExitStatus.BAD_ARGUMENTS, "bad lease ID arg (" + e.getMessage() + "), expecting ID in Hex");
    }
  }

  /// The requests to revoke, renew and look up a lease have its ID in the same field.
  static ProtoWriter request(long id) {
    ProtoWriter request = new ProtoWriter(16);
    request.number(Pb.LeaseRevokeRequest.ID, id);
    return request;
  }

  static String hex(long id) {
    return HexFormat.of().toHexDigits(id);
  }

  static Json begin(Display display, Message answer) throws WireFormatException {
    return display.json().begin('{').fields(Shape.HEADER, answer.header());
  }

  static void showFields(Fields fields, Message answer) throws WireFormatException {
    fields.header(answer);
    fields.lease("ID", answer.number(Pb.LeaseGrantResponse.ID));
    fields.number("TTL", answer.number(Pb.LeaseGrantResponse.TTL));
  }

  static void showHeader(Display display, Message answer) throws ToolException, WireFormatException {
    if (display.format() != Display.Format.PROTOBUF) {
      throw display.unsupported();
    }
    answer.header().writeTo(display.out());
  }
}

package dev.kvorum.ctl;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.ByteSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The output of `top` for one answer. Field numbers are those of `activity.proto`.
final class TopDisplay {
  private static final int PREFIXES = 4;
  private static final int CLIENTS = 5;
  private static final int METHODS = 6;
  private static final int SLOWEST = 7;
  private static final int MISSING_MEMBERS = 8;

  private final Message answer;
  private final Display display;
  private final double seconds;

  TopDisplay(Message answer, Display display) throws WireFormatException {
    this.answer = answer;
    this.display = display;
    this.seconds = Math.max(1, answer.number(2)) / 1000.0;
  }

  void printJson() throws WireFormatException {
    Json json = display.json().begin('{').fields(Shape.TOP, answer).name("missing_member_ids").begin('[');
    for (long id : answer.numbers(MISSING_MEMBERS)) {
      json.bare(Long.toUnsignedString(id));
    }
    json.end(']').end('}').line();
  }

  /// Shortens the longest lists until the text has at most this many lines, or each list has one row.
  String textWithin(int lines) throws WireFormatException {
    int excess = summary().size() - lines;
    int[] sizes = new int[SLOWEST - PREFIXES + 1];
    for (int i = 0; i < sizes.length; i++) {
      sizes[i] = answer.messages(PREFIXES + i).size();
      excess += 2 + sizes[i];
    }
    int rows = Arrays.stream(sizes).max().orElseThrow();
    for (; rows > 1 && excess > 0; rows--) {
      for (int size : sizes) {
        excess -= size >= rows ? 1 : 0;
      }
    }
    return text(rows);
  }

  String text() throws WireFormatException {
    return text(Integer.MAX_VALUE);
  }

  private String text(int rows) throws WireFormatException {
    return String.join(
        "\n",
        String.join("\n", summary()) + "\n",
        traffic(PREFIXES, "PREFIX", rows),
        traffic(CLIENTS, "CLIENT", rows),
        traffic(METHODS, "METHOD", rows),
        slowest(rows));
  }

  private List<String> summary() throws WireFormatException {
    Message total = answer.message(3);
    List<String> lines = new ArrayList<>();
    lines.add(
        "Last " + Math.round(seconds) + " s: " + rate(total, 3) + " reads/s, " + rate(total, 4) + " writes/s, "
            + rate(total, 5) + " errors/s, " + byteRate(total, 6) + "/s in, " + byteRate(total, 7) + "/s out");
    for (long id : answer.numbers(MISSING_MEMBERS)) {
      lines.add("Member " + Long.toHexString(id) + " has not answered, so its requests are missing.");
    }
    return lines;
  }

  private String traffic(int list, String heading, int rows) throws WireFormatException {
    Columns table = new Columns(6, "READS/S", "WRITES/S", "ERRORS/S", "  IN/S", " OUT/S", "     MEAN", heading);
    for (Message each : first(list, rows)) {
      String name =
          list == PREFIXES ? InspectionText.key(each.bytes(1), display) : withUser(each.text(1), each.text(2));
      table.row(
          rate(each, 3), rate(each, 4), rate(each, 5), byteRate(each, 6), byteRate(each, 7),
          time(each.number(8) / Math.max(1, each.number(3) + each.number(4))),
          name.isEmpty() ? "(all others)" : name);
    }
    return table.text();
  }

  private String slowest(int rows) throws WireFormatException {
    Columns table = new Columns(5, "SLOWEST", "QUEUE", "LOG", "REPLICATION", "APPLY", "METHOD", "CLIENT", "KEY");
    for (Message each : first(SLOWEST, rows)) {
      String error = each.text(7).isEmpty() ? "" : " failed: " + InspectionText.safe(each.text(7));
      table.row(
          time(each.number(9)), time(each.number(10)), time(each.number(11)), time(each.number(12)),
          time(each.number(13)), InspectionText.safe(each.text(3)), withUser(each.text(5), each.text(6)),
          InspectionText.key(each.bytes(4), display) + error);
    }
    return table.text();
  }

  private List<Message> first(int list, int rows) throws WireFormatException {
    List<Message> all = answer.messages(list);
    return all.subList(0, Math.min(rows, all.size()));
  }

  private static String withUser(String name, String user) {
    return InspectionText.safe(user.isEmpty() ? name : user + "@" + name);
  }

  private String rate(Message traffic, int field) throws WireFormatException {
    return decimal(traffic.number(field) / seconds);
  }

  private String byteRate(Message traffic, int field) throws WireFormatException {
    return ByteSize.text(Math.round(traffic.number(field) / seconds));
  }

  private static String time(long nanos) {
    if (nanos == 0) {
      return "-";
    }
    return nanos < 1_000_000_000 ? decimal(nanos / 1e6) + " ms" : decimal(nanos / 1e9) + " s";
  }

  private static String decimal(double value) {
    long tenths = Math.round(value * 10);
    if (value == 0 || tenths >= 100) {
      return Long.toString(Math.round(value));
    }
    return tenths == 0 ? "<0.1" : tenths / 10 + "." + tenths % 10;
  }
}

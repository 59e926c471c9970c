package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.ByteSize;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The output of `top` for one answer.
final class TopDisplay {
  private final Message answer;
  private final Display display;
  private final double seconds;

  TopDisplay(Message answer, Display display) throws WireFormatException {
    this.answer = answer;
    this.display = display;
    this.seconds = Math.max(1, answer.number(Pb.TopResponse.WINDOW_MILLIS)) / 1000.0;
  }

  void printJson() throws WireFormatException {
    Json json = display.json().begin('{').fields(Shape.TOP, answer).name("missing_member_ids").begin('[');
    for (long id : answer.numbers(Pb.TopResponse.MISSING_MEMBER_IDS)) {
      json.bare(Long.toUnsignedString(id));
    }
    json.end(']').end('}').line();
  }

  /// Shortens the longest lists until the text has at most this many lines, or each list has one row.
  String textWithin(int lines) throws WireFormatException {
    int excess = summary().size() - lines;
    int[] lists = {
      Pb.TopResponse.DELAYS, Pb.TopResponse.PREFIXES, Pb.TopResponse.CLIENTS, Pb.TopResponse.METHODS,
      Pb.TopResponse.SLOWEST
    };
    int[] sizes = new int[lists.length];
    for (int i = 0; i < sizes.length; i++) {
      sizes[i] = answer.messages(lists[i]).size();
      excess += lists[i] == Pb.TopResponse.DELAYS && sizes[i] == 0 ? 0 : 2 + sizes[i];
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
        String.join("\n", summary()) + "\n" + delays(rows),
        traffic(Pb.TopResponse.PREFIXES, "PREFIX", rows),
        traffic(Pb.TopResponse.CLIENTS, "CLIENT", rows),
        traffic(Pb.TopResponse.METHODS, "METHOD", rows),
        slowest(rows));
  }

  private List<String> summary() throws WireFormatException {
    Message total = answer.message(Pb.TopResponse.TOTAL);
    List<String> lines = new ArrayList<>();
    lines.add("Last " + Math.round(seconds) + " s: " + rate(total, Pb.Traffic.READS) + " reads/s, "
        + rate(total, Pb.Traffic.WRITES) + " writes/s, " + rate(total, Pb.Traffic.ERRORS) + " errors/s, "
        + byteRate(total, Pb.Traffic.RECEIVED_BYTES) + "/s in, " + byteRate(total, Pb.Traffic.SENT_BYTES) + "/s out");
    for (long id : answer.numbers(Pb.TopResponse.MISSING_MEMBER_IDS)) {
      lines.add("Member " + Long.toHexString(id) + " has not answered or runs etcd, so its requests are missing.");
    }
    List<String> actions = new ArrayList<>();
    for (Message each : answer.messages(Pb.TopResponse.PROTECTIONS)) {
      String name = InspectionText.safe(each.text(Pb.ProtectionActions.PROTECTION));
      actions.add(name + " " + each.number(Pb.ProtectionActions.COUNT));
    }
    if (!actions.isEmpty()) {
      lines.add("Protections since the start: " + String.join(", ", actions));
    }
    return lines;
  }

  /// Empty if nobody was delayed. It has counts instead of rates, because a few refusals matter.
  private String delays(int rows) throws WireFormatException {
    List<Message> delays = first(Pb.TopResponse.DELAYS, rows);
    Columns table = new Columns(3, "DELAYED", "MEAN DELAY", "REFUSED", "FOR", "CLIENT", "MOST ON CONNECTION");
    for (Message each : delays) {
      Message total = each.message(Pb.ClientDelay.TOTAL);
      long delayed = total.number(Pb.DelayCounts.DELAYED);
      String client = InspectionText.safe(each.text(Pb.ClientDelay.CLIENT));
      table.row(
          Long.toString(delayed), time(total.number(Pb.DelayCounts.NANOS) / Math.max(1, delayed)),
          Long.toString(total.number(Pb.DelayCounts.REFUSED)), InspectionText.safe(each.text(Pb.ClientDelay.RESOURCE)),
          client.isEmpty() ? "(all others)" : client, connection(each));
    }
    return delays.isEmpty() ? "" : "\n" + table.text();
  }

  /// With its part of the client's refusals, or else of the delay.
  private static String connection(Message delay) throws WireFormatException {
    String address = InspectionText.safe(delay.text(Pb.ClientDelay.CONNECTION));
    Message own = delay.message(Pb.ClientDelay.OF_CONNECTION);
    int field = own.number(Pb.DelayCounts.REFUSED) > 0 ? Pb.DelayCounts.REFUSED : Pb.DelayCounts.NANOS;
    double part = (double) own.number(field) / Math.max(1, delay.message(Pb.ClientDelay.TOTAL).number(field));
    return address.isEmpty() ? "" : address + " (" + Math.round(100 * part) + "%)";
  }

  private String traffic(int list, String heading, int rows) throws WireFormatException {
    Columns table = new Columns(6, "READS/S", "WRITES/S", "ERRORS/S", "  IN/S", " OUT/S", "     MEAN", heading);
    for (Message each : first(list, rows)) {
      String name = list == Pb.TopResponse.PREFIXES
          ? InspectionText.key(each.bytes(Pb.Traffic.NAME), display)
          : withUser(each.text(Pb.Traffic.NAME), each.text(Pb.Traffic.USER));
      long requests = each.number(Pb.Traffic.READS) + each.number(Pb.Traffic.WRITES);
      table.row(
          rate(each, Pb.Traffic.READS), rate(each, Pb.Traffic.WRITES), rate(each, Pb.Traffic.ERRORS),
          byteRate(each, Pb.Traffic.RECEIVED_BYTES), byteRate(each, Pb.Traffic.SENT_BYTES),
          time(each.number(Pb.Traffic.NANOS) / Math.max(1, requests)), name.isEmpty() ? "(all others)" : name);
    }
    return table.text();
  }

  private String slowest(int rows) throws WireFormatException {
    Columns table = new Columns(5, "SLOWEST", "QUEUE", "LOG", "REPLICATION", "APPLY", "METHOD", "CLIENT", "KEY");
    for (Message each : first(Pb.TopResponse.SLOWEST, rows)) {
      String error = InspectionText.safe(each.text(Pb.SlowRequest.ERROR));
      long delayNanos = each.number(Pb.SlowRequest.DELAY_NANOS);
      String resource = InspectionText.safe(each.text(Pb.SlowRequest.RESOURCE));
      String notes =
          (delayNanos == 0 ? "" : " delayed " + time(delayNanos) + " for " + resource)
              + (error.isEmpty() ? "" : " failed: " + error);
      table.row(
          time(each.number(Pb.SlowRequest.NANOS)), time(each.number(Pb.SlowRequest.QUEUE_NANOS)),
          time(each.number(Pb.SlowRequest.LOG_NANOS)), time(each.number(Pb.SlowRequest.REPLICATION_NANOS)),
          time(each.number(Pb.SlowRequest.APPLY_NANOS)), InspectionText.safe(each.text(Pb.SlowRequest.METHOD)),
          withUser(each.text(Pb.SlowRequest.CLIENT), each.text(Pb.SlowRequest.USER)),
          InspectionText.key(each.bytes(Pb.SlowRequest.KEY), display) + notes);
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

package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.api.doctor.QuotaFacts;
import dev.kvorum.env.ByteSize;
import dev.kvorum.env.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.StringJoiner;
import java.util.function.LongFunction;

/// A quota by prefix, as `du` shows it.
record QuotaRow(Bytes prefix, QuotaFacts.Quota quota) {
  /// The quotas in a report that limit some key under `prefix`, the fullest first.
  static List<QuotaRow> of(Message report, Bytes prefix) throws WireFormatException {
    List<QuotaRow> rows = new ArrayList<>();
    for (Message row : report.messages(Pb.ReportResponse.QUOTAS)) {
      Bytes limited = Bytes.wrap(row.bytes(Pb.QuotaUsage.PREFIX));
      if (limited.startsWith(prefix) || prefix.startsWith(limited)) {
        rows.add(new QuotaRow(limited, new QuotaFacts.Quota(
            limited.toUtf8(), row.number(Pb.QuotaUsage.BYTES), row.number(Pb.QuotaUsage.MAX_BYTES),
            row.number(Pb.QuotaUsage.KEYS), row.number(Pb.QuotaUsage.MAX_KEYS), row.truth(Pb.QuotaUsage.COUNTS_HISTORY),
            row.truth(Pb.QuotaUsage.IS_WARN_ONLY), row.truth(Pb.QuotaUsage.IS_REFUSING))));
      }
    }
    rows.sort(Comparator.comparingLong(row -> -row.quota().percent()));
    return rows;
  }

  static String table(List<QuotaRow> rows, Display display) {
    Columns table = new Columns(3, "FULL", "KEYS", "BYTES", "QUOTA", "");
    for (QuotaRow row : rows) {
      QuotaFacts.Quota quota = row.quota();
      table.row(
          quota.percent() + "%", amount(quota.keys(), quota.keysMax(), Long::toString),
          amount(quota.bytes(), quota.bytesMax(), ByteSize::text),
          row.prefix().isEmpty() ? "(all keys)" : InspectionText.key(row.prefix().array(), display), row.remarks());
    }
    return table.text();
  }

  private static String amount(long used, long max, LongFunction<String> text) {
    return max < 0 ? text.apply(used) : text.apply(used) + " of " + text.apply(max);
  }

  private String remarks() {
    StringJoiner remarks = new StringJoiner(", ");
    if (quota.countsHistory()) {
      remarks.add("history included");
    }
    if (quota.isWarnOnly()) {
      remarks.add("only warns");
    }
    if (quota.isRefusing()) {
      remarks.add("refuses writes");
    }
    return remarks.toString();
  }

  void write(Json json) {
    json.begin('{').name("prefix").bytes(prefix.array());
    json.number("bytes", quota.bytes()).number("max_bytes", quota.bytesMax());
    json.number("keys", quota.keys()).number("max_keys", quota.keysMax());
    json.truth("counts_history", quota.countsHistory()).truth("is_warn_only", quota.isWarnOnly());
    json.truth("is_refusing", quota.isRefusing()).end('}');
  }
}

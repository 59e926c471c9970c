package dev.kvorum.ctl;

import dev.kvorum.api.Pb;
import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.ByteSize;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The database of the member that has answered a report.
///
/// @param quotaBytes limits the bytes in use; 0 if there is no quota
/// @param secondsUntilQuota 0 if it is unknown
record DatabaseSize(long bytes, long bytesInUse, long quotaBytes, long growthBytesPerHour, long secondsUntilQuota) {
  static @Nullable DatabaseSize of(Message report) throws WireFormatException {
    for (Message member : report.messages(Pb.ReportResponse.MEMBERS)) {
      if (member.number(Pb.MemberReport.ID) == report.header().number(Pb.ResponseHeader.MEMBER_ID)
          && member.truth(Pb.MemberReport.HAS_DETAILS)) {
        return new DatabaseSize(
            member.number(Pb.MemberReport.DB_BYTES), member.number(Pb.MemberReport.DB_BYTES_IN_USE),
            member.number(Pb.MemberReport.QUOTA_BYTES), member.number(Pb.MemberReport.GROWTH_BYTES_PER_HOUR),
            member.number(Pb.MemberReport.SECONDS_UNTIL_QUOTA));
      }
    }
    return null;
  }

  String text() {
    String quota = quotaBytes > 0 ? "quota " + ByteSize.text(quotaBytes) : "no quota";
    String size = "Database: " + ByteSize.text(bytes) + " (" + ByteSize.text(bytesInUse) + " in use), " + quota + ". ";
    if (quotaBytes > 0 && bytesInUse >= quotaBytes) {
      return size + "The quota is reached.";
    }
    if (growthBytesPerHour <= 0) {
      return size + "A forecast needs 12 minutes of steady growth.";
    }
    String end = secondsUntilQuota > 0 ? " and reaches the quota in about " + timeUntilQuota() : "";
    return size + "It grows by " + ByteSize.text(growthBytesPerHour) + " an hour" + end + ".";
  }

  private String timeUntilQuota() {
    Duration time = Duration.ofSeconds(secondsUntilQuota);
    if (time.toDays() > 1) {
      return time.toDays() + " days";
    }
    if (time.toHours() > 1) {
      return time.toHours() + " hours";
    }
    return time.toMinutes() > 1 ? time.toMinutes() + " minutes" : "a minute";
  }

  void write(Json json) {
    json.begin('{').number("bytes", bytes).number("bytes_in_use", bytesInUse).number("quota_bytes", quotaBytes);
    json.number("growth_bytes_per_hour", growthBytesPerHour).number("seconds_until_quota", secondsUntilQuota).end('}');
  }
}

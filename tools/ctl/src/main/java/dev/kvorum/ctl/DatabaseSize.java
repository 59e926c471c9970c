package dev.kvorum.ctl;

import dev.kvorum.api.WireFormatException;
import dev.kvorum.env.ByteSize;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// The database of the member that has answered a report. Field numbers are those of `diagnosis.proto`.
///
/// @param quotaBytes limits the bytes in use; 0 if there is no quota
/// @param secondsUntilQuota 0 if it is unknown
record DatabaseSize(long bytes, long bytesInUse, long quotaBytes, long growthBytesPerHour, long secondsUntilQuota) {
  static @Nullable DatabaseSize of(Message report) throws WireFormatException {
    for (Message member : report.messages(2)) {
      if (member.number(1) == report.message(1).number(2) && member.truth(15)) {
        return new DatabaseSize(
            member.number(9), member.number(10), member.number(11), member.number(12), member.number(13));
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

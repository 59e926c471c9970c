package dev.kvorum.member.peer;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.kvorum.api.healingpb.MemberStatus;
import dev.kvorum.api.healingpb.StatusNote;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// The [StatusNote]s between this member and one other. Owned by the loop of the [PeerMonitor].
///
/// A note shows that the Raft streams work in both directions, how long a round trip takes, and how old the status is
/// at most. Notes can be lost, so a status is repeated until the other member has it.
final class NoteExchange {
  private final long validNanos;
  private @Nullable StatusNote received;
  private long receivedNanos;
  private @Nullable MemberStatus known;
  private int knownChecksum;

  /// This member's status, encoded once for all others.
  record OwnStatus(long memberId, ByteString encoded, int checksum) {
    static OwnStatus of(MemberStatus status) {
      ByteString encoded = status.toByteString();
      CRC32C crc = new CRC32C();
      crc.update(encoded.asReadOnlyByteBuffer());
      return new OwnStatus(status.getMemberId(), encoded, (int) crc.getValue());
    }
  }

  /// @param sinceNanos the other member has had this status at that time or later
  record Told(MemberStatus status, long sinceNanos) {}

  /// @param validNanos for how long a note is replied to, and the longest round trip that counts
  NoteExchange(long validNanos) {
    this.validNanos = validNanos;
  }

  StatusNote next(OwnStatus own, long nowNanos) {
    StatusNote.Builder note = StatusNote.newBuilder().setMemberId(own.memberId()).setSenderNanos(nowNanos);
    if (received == null || nowNanos - receivedNanos > validNanos) {
      return note.build();
    }
    note.setReceiverNanos(received.getSenderNanos() + (nowNanos - receivedNanos)).setStatusChecksum(own.checksum());
    if (!received.hasKnownChecksum() || received.getKnownChecksum() != own.checksum()) {
      note.setStatus(own.encoded());
    }
    if (known != null) {
      note.setKnownChecksum(knownChecksum);
    }
    return note.build();
  }

  /// @return null if the note does not show the other member's present status
  @Nullable Told take(StatusNote note, long nowNanos) {
    received = note;
    receivedNanos = nowNanos;
    // A clock that runs faster than this one makes a short round trip negative. After a restart, it can be anything.
    long roundTripNanos = nowNanos - note.getReceiverNanos();
    if (!note.hasReceiverNanos() || roundTripNanos > validNanos || roundTripNanos < -validNanos) {
      return null;
    }
    if (known == null || knownChecksum != note.getStatusChecksum()) {
      known = parse(note.getStatus());
      knownChecksum = note.getStatusChecksum();
    }
    return known == null ? null : new Told(known, nowNanos - Math.max(0, roundTripNanos));
  }

  private static @Nullable MemberStatus parse(ByteString encoded) {
    try {
      return encoded.isEmpty() ? null : MemberStatus.parseFrom(encoded);
    } catch (InvalidProtocolBufferException e) {
      return null; // the monitor then asks, and the answer reports the error
    }
  }
}

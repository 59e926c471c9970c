package dev.kvorum.member.peer;

/// A snapshot that [PeerLinks] is sending. The member watches the transfer and ends one that is silent. Any thread.
public interface SnapshotTransfer {
  /// For links that show no progress and have nothing to cancel.
  SnapshotTransfer NONE =
      new SnapshotTransfer() {
        @Override
        public long sentBytes() {
          return 0;
        }

        @Override
        public void cancel() {}
      };

  /// How much of the database the connection has taken so far.
  long sentBytes();

  /// Ends the transfer without a report to [PeerService#snapshotSent]. Does nothing if the transfer has ended. The
  /// receiver may get the database nevertheless.
  void cancel();
}

package dev.kvorum.member.peer;

import dev.kvorum.env.Bytes;
import dev.kvorum.raft.Message;
import dev.kvorum.wal.SnapStore;
import java.io.IOException;

/// The operations that peers invoke on this member through [PeerLinks]. Any thread. Only the receipt of a database
/// blocks, because it writes to disk.
public interface PeerService extends PeerApi {
  long memberId();

  long clusterId();

  /// Whether `member` was removed from the cluster. Its messages must be rejected.
  boolean isRemoved(long member);

  /// A peer reports that this member was removed from the cluster. The member stops.
  void removed();

  /// A Raft message from a peer. It is dropped if this member is overloaded.
  ///
  /// A [Message.InstallSnapshot] takes effect only after its database has been stored ([#receiveDatabase]).
  void receive(Message message);

  /// A note that a peer has given to [PeerLinks#tell].
  void told(Bytes note);

  /// Begins to receive the database that belongs to a snapshot at `index`. The caller writes and keeps it, then passes
  /// the message to [#receive].
  SnapStore.Receipt receiveDatabase(long index) throws IOException;

  /// Messages for `member` were lost.
  void unreachable(long member);

  /// The process of `member` has ended: its connections are closed, and its address refuses new ones. It may restart.
  void ended(long member);

  /// How sending a snapshot to `member` ended.
  void snapshotSent(long member, boolean success);
}

package dev.kvorum.server.peer;

import dev.kvorum.raft.EntrySize;
import dev.kvorum.raft.Message;

/// A message on its way out. It is encoded only when the connection takes it, so until then it shares its entries with
/// the log.
///
/// @param sizeBytes about what it takes
record Outgoing(Message message, long sizeBytes) {
  private static final int HEAD_BYTES = 64;

  static Outgoing of(Message message) {
    long payloadBytes =
        switch (message) {
          case Message.Append append -> EntrySize.encoded(append.entries());
          case Message.Propose propose -> EntrySize.encoded(propose.entries());
          case Message.InstallSnapshot install -> install.snapshot().data().size();
          default -> 0;
        };
    return new Outgoing(message, HEAD_BYTES + payloadBytes);
  }
}

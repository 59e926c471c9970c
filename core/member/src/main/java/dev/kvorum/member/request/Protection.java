package dev.kvorum.member.request;

import java.util.Locale;

/// What a member does under pressure, and etcd does not do. [MemoryBudget#count] counts each action.
///
/// There are two signals of pressure: the bytes that are held, and a client that waits behind another client's work.
/// Without either, no protection acts.
public enum Protection {
  /// A request waits for memory before it is decoded.
  REQUEST_WAIT,
  /// A read waits for memory for its response.
  RESPONSE_WAIT,
  /// A request, or output that a client has not read yet, moves to the temporary file.
  SPILL,
  /// Events wait in the history, because there is no memory for them.
  WATCH_WAIT,
  /// A long read or a password hash waits for a thread behind the work of another client.
  THREAD_WAIT,
  /// A write waits in front of the log, so that another client's write need not wait behind it.
  WRITE_WINDOW,
  /// A write waits, or a follower drops entries, until earlier writes have left the memory.
  WRITE_BACKLOG,
  /// A write that compares or deletes many keys waits, so that other clients' writes come first.
  COSTLY_WRITE,
  /// A call or a watcher is refused for lack of room.
  REFUSAL,
  /// A client's connection is closed for lack of memory.
  DISCONNECT;

  /// The stable name in metrics and in the inspection API, such as `request_wait`.
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}

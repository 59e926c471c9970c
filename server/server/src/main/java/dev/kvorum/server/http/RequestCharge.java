package dev.kvorum.server.http;

import dev.kvorum.member.request.MemoryBudget;

/// What one plain HTTP request on an HTTP/2 connection holds of the memory budget.
///
/// One request of a connection is *exempt*, like the one request of an HTTP/1.1 connection. So health checks and
/// metrics are answered however full the budget is.
final class RequestCharge {
  /// The fixed charge, which covers ordinary headers and a small response.
  private static final int REQUEST_BYTES = 16 * 1024;

  private final MemoryBudget memory;
  private final boolean exempt;
  private long heldBytes;
  private long responseBytes;

  RequestCharge(MemoryBudget memory, boolean exempt) {
    this.memory = memory;
    this.exempt = exempt;
  }

  /// @return false if the budget has no room
  boolean addRequest(int headerBytes) {
    return take(exempt ? headerBytes - REQUEST_BYTES : Math.max(headerBytes, REQUEST_BYTES));
  }

  /// @return false if the budget has no room
  boolean addResponse(int bodyBytes) {
    responseBytes = bodyBytes;
    return exempt || take(bodyBytes - REQUEST_BYTES);
  }

  long responseBytes() {
    return responseBytes;
  }

  void release() {
    memory.give(heldBytes);
    heldBytes = 0;
    responseBytes = 0;
  }

  private boolean take(int bytes) {
    if (bytes <= 0) {
      return true;
    }
    boolean taken = memory.tryTake(bytes);
    heldBytes += taken ? bytes : 0;
    return taken;
  }
}

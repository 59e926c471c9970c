package dev.kvorum.member.host;

import org.jspecify.annotations.Nullable;

/// Whether a member can serve, and what its transport does with the streams of clients.
///
/// @param outage null while the member serves
/// @param othersDoBetter whether clients are better off at another member. Only during an outage.
/// @param sendsClientsAway whether open streams end, and new streams are refused. Only while others do better.
public record ServingStatus(@Nullable Outage outage, boolean othersDoBetter, boolean sendsClientsAway) {
  public static final ServingStatus SERVING = new ServingStatus(null, false, false);

  /// A quarantined member answers with no data, so its clients cannot come back.
  public static final ServingStatus QUARANTINED = new ServingStatus(Outage.DAMAGED, true, true);
}

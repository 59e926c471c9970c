/// Clients that leave while their requests wait. Start at [dev.kvorum.server.abandon.AbandonedRequests].
@NullMarked
package dev.kvorum.server.abandon;

import org.jspecify.annotations.NullMarked;

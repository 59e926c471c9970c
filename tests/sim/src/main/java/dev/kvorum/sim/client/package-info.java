/// The simulated clients, and their records of responses for the judges.
///
/// Start at [Caller], which sends one request to one member over a lossy network, and at [Memory], which keeps all
/// responses.
@NullMarked
package dev.kvorum.sim.client;

import org.jspecify.annotations.NullMarked;

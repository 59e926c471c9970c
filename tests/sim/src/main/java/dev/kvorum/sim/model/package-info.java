/// A second, minimal implementation of etcd's key space, against which the real one is checked.
///
/// Start at [Store] for the state, [Answer] for a response, and [Linearizer], which searches for an order of operations
/// that explains all responses.
@NullMarked
package dev.kvorum.sim.model;

import org.jspecify.annotations.NullMarked;

/// Locks and elections of Kvorum's Java client against real processes: both servers, both gRPC proxies, and faults.
@NullMarked
package dev.kvorum.interop.locks;

import org.jspecify.annotations.NullMarked;

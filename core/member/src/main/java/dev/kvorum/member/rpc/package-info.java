/// The methods of the API, independent of the transport. Start at [dev.kvorum.member.rpc.Rpc].
@NullMarked
package dev.kvorum.member.rpc;

import org.jspecify.annotations.NullMarked;

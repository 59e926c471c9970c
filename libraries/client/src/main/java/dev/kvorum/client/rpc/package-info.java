/// Calls to servers by gRPC's protocol, with nothing but the JDK: messages go in and out encoded.
///
/// For [dev.kvorum.client] and the tools that come with it; not an API to build on.
@NullMarked
package dev.kvorum.client.rpc;

import org.jspecify.annotations.NullMarked;

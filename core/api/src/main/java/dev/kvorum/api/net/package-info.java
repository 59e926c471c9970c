/// Host names, addresses and HTTP proxies as Go programs read them, for the server and the client alike.
///
/// Start at [NameCache] for the addresses of a name, and at [HttpProxy] for `HTTPS_PROXY` and `NO_PROXY`.
@NullMarked
package dev.kvorum.api.net;

import org.jspecify.annotations.NullMarked;

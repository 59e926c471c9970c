/// The sockets of embedded members. No other package of `embed` loads Netty.
///
/// [dev.kvorum.embed.network.NetworkMember] is a member of a cluster of processes.
/// [dev.kvorum.embed.network.ClientPort] makes any embedded member reachable for other clients. This package is not
/// part of the public API.
@NullMarked
package dev.kvorum.embed.network;

import org.jspecify.annotations.NullMarked;

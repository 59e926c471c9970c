/// An etcd member, or a cluster of members, inside a Java program. Start with [dev.kvorum.embed.Kvorum].
///
/// The subpackages are not part of the API.
@NullMarked
package dev.kvorum.embed;

import org.jspecify.annotations.NullMarked;

/// A member's configuration, as a tree of small records. Start at [MemberConfig].
///
/// Each record has etcd's defaults, and a `with…` method for every value.
@NullMarked
package dev.kvorum.member.config;

import org.jspecify.annotations.NullMarked;

/// What a member is told at start, as a tree of small records: begin at [MemberConfig].
///
/// Each has etcd's defaults and a `with…` for every value, so that only what differs is ever written down.
@NullMarked
package dev.kvorum.member.config;

import org.jspecify.annotations.NullMarked;

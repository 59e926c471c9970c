/// The meaning of the KV RPCs: start at [KvService].
@NullMarked
package dev.kvorum.member.kv;

import org.jspecify.annotations.NullMarked;

/// The KV RPCs. Start at [KvService].
@NullMarked
package dev.kvorum.member.kv;

import org.jspecify.annotations.NullMarked;

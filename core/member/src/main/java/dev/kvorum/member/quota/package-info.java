/// Quotas by prefix: start at [QuotaCheck].
///
/// A member decides before it proposes, so the log and the state are the same with and without quotas.
/// [Quotas] knows what each prefix holds, and what the member's own writes in flight can add to it. It does not know
/// the writes in flight of other members.
@NullMarked
package dev.kvorum.member.quota;

import org.jspecify.annotations.NullMarked;

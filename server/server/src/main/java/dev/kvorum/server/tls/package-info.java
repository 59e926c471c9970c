/// TLS as etcd has it: certificates, keys, authorities and revocation lists from files that may change at any time, who
/// is let in, and how other members are dialled. Start at [MemberTls].
@NullMarked
package dev.kvorum.server.tls;

import org.jspecify.annotations.NullMarked;

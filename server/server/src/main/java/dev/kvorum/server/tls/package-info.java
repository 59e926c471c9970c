/// etcd's TLS: certificates, keys, CAs and revocation lists from files that may change at any time, the checks of
/// clients, and connections to peers. Start at [MemberTls].
@NullMarked
package dev.kvorum.server.tls;

import org.jspecify.annotations.NullMarked;

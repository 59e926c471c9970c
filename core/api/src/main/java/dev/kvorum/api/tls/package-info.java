/// Keys, certificates and chain verification, for servers and clients.
///
/// Start at [Identity] for the own certificate, at [Authorities] for the trusted CAs, and at [Verifier] for the JDK's
/// trust manager. [TlsFailure] has Go's error messages.
@NullMarked
package dev.kvorum.api.tls;

import org.jspecify.annotations.NullMarked;

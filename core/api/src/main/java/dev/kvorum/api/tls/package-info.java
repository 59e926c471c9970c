/// What lies in files for TLS, read for servers and clients alike: keys, certificates, and who vouches for whom.
///
/// Start at [Identity] for what is shown, at [Authorities] for who is believed, and at [Verifier] for how the JDK is
/// told. [TlsFailure] has Go's words for what goes wrong.
@NullMarked
package dev.kvorum.api.tls;

import org.jspecify.annotations.NullMarked;

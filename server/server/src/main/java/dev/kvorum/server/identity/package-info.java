/// Outside identities (`--auth-identity-file`): the reload of the file, the keys of the issuers, and the verification
/// of their tokens. The jar of `embed` lacks this package and its library.
@NullMarked
package dev.kvorum.server.identity;

import org.jspecify.annotations.NullMarked;

/// Authentication: bcrypt passwords, and the tokens that `--auth-token` selects.
@NullMarked
package dev.kvorum.node.auth;

import org.jspecify.annotations.NullMarked;

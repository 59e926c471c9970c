/// How users prove who they are: passwords with bcrypt, and tokens as `--auth-token` says.
@NullMarked
package dev.kvorum.node.auth;

import org.jspecify.annotations.NullMarked;

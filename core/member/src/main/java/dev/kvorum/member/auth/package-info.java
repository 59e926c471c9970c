/// The Auth RPCs. Start at [dev.kvorum.member.auth.AuthService].
@NullMarked
package dev.kvorum.member.auth;

import org.jspecify.annotations.NullMarked;

/// The meaning of the Auth RPCs: [dev.kvorum.member.auth.AuthService].
@NullMarked
package dev.kvorum.member.auth;

import org.jspecify.annotations.NullMarked;

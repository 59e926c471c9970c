/// Users, roles and key permissions. Start at [dev.kvorum.state.auth.AuthStore], which changes them, and
/// [dev.kvorum.state.auth.PermissionCheck], which checks them.
@NullMarked
package dev.kvorum.state.auth;

import org.jspecify.annotations.NullMarked;

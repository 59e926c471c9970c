/// Users, roles and what they may do with keys. Begin with [dev.kvorum.state.auth.AuthStore], which changes them, and
/// [dev.kvorum.state.auth.Judgement], which goes by them.
@NullMarked
package dev.kvorum.state.auth;

import org.jspecify.annotations.NullMarked;

/// Who asks, and whether he may: every call passes [dev.kvorum.member.access.Admission] before anything is done for it.
@NullMarked
package dev.kvorum.member.access;

import org.jspecify.annotations.NullMarked;

/// Authentication and access control. Every call first passes [dev.kvorum.member.access.Admission].
@NullMarked
package dev.kvorum.member.access;

import org.jspecify.annotations.NullMarked;

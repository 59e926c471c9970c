/// What the packages below this one share. They find damage (`scrub`, `compare`), bring members into the cluster
/// (`join`), recover space (`space`) and replace a slow leader (`disk`).
@NullMarked
package dev.kvorum.member.healing;

import org.jspecify.annotations.NullMarked;

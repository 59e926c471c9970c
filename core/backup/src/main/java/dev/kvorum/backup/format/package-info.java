/// The objects of a continuous backup, as `docs/backup-format.md` defines them: start at
/// [dev.kvorum.backup.format.History].
@NullMarked
package dev.kvorum.backup.format;

import org.jspecify.annotations.NullMarked;

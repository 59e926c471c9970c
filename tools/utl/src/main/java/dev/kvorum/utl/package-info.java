/// `etcdutl`: inspects, checks, restores and repairs data directories and snapshots that no server has open.
///
/// Start at [Commands] for the definitions, and at [Etcdutl] for their execution. [Restore], [Recovery], [Migration],
/// [Compactor] and [Defragmenter] write; [SnapshotStatus] and [KeysHash] only read.
@NullMarked
package dev.kvorum.utl;

import org.jspecify.annotations.NullMarked;

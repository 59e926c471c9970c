/// `etcdutl`: looks at, checks, restores and mends data directories and snapshots that no server has open.
///
/// Starting points: [Commands] for what there is, [Etcdutl] for who does it. [Restore], [Recovery], [Migration] and
/// [Defragmenter] change things, [SnapshotStatus] and [KeysHash] only look.
@NullMarked
package dev.kvorum.utl;

import org.jspecify.annotations.NullMarked;

/// The backend loop and its jobs: commits, compaction, defragmentation and snapshots. Start at [StorageJobs].
@NullMarked
package dev.kvorum.member.storage;

import org.jspecify.annotations.NullMarked;

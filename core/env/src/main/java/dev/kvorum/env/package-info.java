/// The world as small interfaces: time, disk, loops, randomness.
///
/// Everything below `server` reaches the outside only through these, so that the simulator can stand in for all of it.
/// Starting points: [World] (what a member is handed), [Disk], [Loop], [Clock].
/// [Disks] provides the disk of the machine, and [MemoryDisk] is a disk in the heap.
///
/// Text as operators write and read it stands here as well, for server and tools: [GoDuration], [GoQuote], [ByteSize],
/// [NativeText].
@NullMarked
package dev.kvorum.env;

import org.jspecify.annotations.NullMarked;

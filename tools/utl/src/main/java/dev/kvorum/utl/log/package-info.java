/// The log of a tool: lines on stderr as etcd's tools write them. Every class logs through slf4j here as elsewhere, but
/// no framework has to be started for it.
@NullMarked
package dev.kvorum.utl.log;

import org.jspecify.annotations.NullMarked;

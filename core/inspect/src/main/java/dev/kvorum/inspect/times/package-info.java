/// The times at which revisions were written, which etcd does not record. Start at [TimeRecorder].
@NullMarked
package dev.kvorum.inspect.times;

import org.jspecify.annotations.NullMarked;

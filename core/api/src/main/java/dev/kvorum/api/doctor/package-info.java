/// The rules of `etcdctl doctor` and of the console's findings. Start at [Doctor].
///
/// A member collects the facts from its peers. Against etcd, `etcdctl` collects them. This package is no public API.
@NullMarked
package dev.kvorum.api.doctor;

import org.jspecify.annotations.NullMarked;

/// What crosses etcd's wire and lies on its disk, as far as the JDK alone will do: the refusals with their exact
/// texts, and what little of protobuf and JSON is read and written by hand. Clients are made of it, on Java 17 too.
///
/// Start at [EtcdError] for refusals and at [ProtoReader], [ProtoWriter] and [Encoded] for bytes. [Pb] has the field
/// numbers. Generated messages are in module `protos`, in sub-packages named as etcd's.
@NullMarked
package dev.kvorum.api;

import org.jspecify.annotations.NullMarked;

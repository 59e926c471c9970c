/// etcd's errors with their exact texts, and hand-written protobuf and JSON encoding. It needs only the JDK and runs on
/// Java 17, because the client uses it too.
///
/// Start at [EtcdError] for refusals and at [ProtoReader], [ProtoWriter] and [Encoded] for bytes. [Pb] has the field
/// numbers. Generated messages are in module `protos`, in sub-packages named as etcd's.
@NullMarked
package dev.kvorum.api;

import org.jspecify.annotations.NullMarked;

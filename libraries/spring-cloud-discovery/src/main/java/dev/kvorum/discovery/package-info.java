/// Spring Cloud's service registration, discovery and load balancing on etcd. An application uses Spring Cloud's own
/// interfaces, and the properties `etcd.discovery.*`.
@NullMarked
package dev.kvorum.discovery;

import org.jspecify.annotations.NullMarked;

/// A name resolver for grpc-java. Start at [dev.kvorum.grpc.EtcdNameResolverProvider].
@NullMarked
package dev.kvorum.grpc;

import org.jspecify.annotations.NullMarked;

/// What a method of the API is, whoever carries it to us: [dev.kvorum.member.rpc.Rpc].
@NullMarked
package dev.kvorum.member.rpc;

import org.jspecify.annotations.NullMarked;

/// The client against scripted calls, where every mishap can be had at will.
@NullMarked
package dev.kvorum.client;

import org.jspecify.annotations.NullMarked;

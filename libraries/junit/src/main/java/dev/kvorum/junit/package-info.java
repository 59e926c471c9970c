/// A JUnit extension that gives a test its own etcd.
@NullMarked
package dev.kvorum.junit;

import org.jspecify.annotations.NullMarked;

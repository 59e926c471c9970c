/// The system calls of Linux that the JDK does not offer, called through `java.lang.foreign`.
///
/// Starting point: [LinuxDisk]. Modules that also run on Java 21 do not name this package. They find it at run time
/// through [dev.kvorum.env.Linux].
@NullMarked
package dev.kvorum.env.linux;

import org.jspecify.annotations.NullMarked;

/// The web console in Chromium, against a cluster of processes.
@NullMarked
package dev.kvorum.interop.console;

import org.jspecify.annotations.NullMarked;

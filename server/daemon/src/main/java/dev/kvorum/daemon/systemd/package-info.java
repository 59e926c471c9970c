/// The protocols of systemd: readiness ([InitDaemon]) and the [Journal].
@NullMarked
package dev.kvorum.daemon.systemd;

import org.jspecify.annotations.NullMarked;

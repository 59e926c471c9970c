/// The process `etcd`: its command line, signals, log output, systemd and exit status. Starting point: [Main].
@NullMarked
package dev.kvorum.daemon;

import org.jspecify.annotations.NullMarked;

package harness

import (
	"os"
	"os/signal"
	"syscall"
)

// A shell ignores SIGINT in a background job, nohup ignores SIGHUP, and child
// processes inherit that. Tests send both signals to the processes they start.
// A handler is not inherited, so this process ignores the signals by a handler.
func init() {
	for _, s := range []os.Signal{syscall.SIGINT, syscall.SIGHUP} {
		if signal.Ignored(s) {
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
}

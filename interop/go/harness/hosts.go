package harness

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// Hosts is the path of a file that replaces /etc/hosts for some programs.
type Hosts string

// NewHosts writes such a file. It always has localhost, and never the name of this machine.
func NewHosts(tb testing.TB, lines ...string) Hosts {
	tb.Helper()
	NeedsNamespaces(tb)
	h := Hosts(filepath.Join(tb.TempDir(), "hosts"))
	Must(tb, os.WriteFile(string(h)+".nsswitch", []byte("hosts: files\n"), 0o644))
	h.Write(tb, lines...)
	return h
}

// Write replaces the lines, also for the programs that run.
func (h Hosts) Write(tb testing.TB, lines ...string) {
	tb.Helper()
	Must(tb, os.WriteFile(string(h), []byte("127.0.0.1 localhost\n"+strings.Join(lines, "\n")+"\n"), 0o644))
}

// Wrap returns a script that runs a program with these names. The program asks no name server.
func (h Hosts) Wrap(tb testing.TB, program string) string {
	tb.Helper()
	const text = `#!/bin/sh
exec unshare --mount sh -ec 'mount --bind "$0" /etc/hosts; mount --bind "$0.nsswitch" /etc/nsswitch.conf; exec "$@"' '%s' '%s' "$@"
`
	script := filepath.Join(tb.TempDir(), filepath.Base(program))
	// A child that another test forks meanwhile would hold the script open for writing, and Linux would not run it.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	Must(tb, os.WriteFile(script, fmt.Appendf(nil, text, h, program), 0o755))
	return script
}

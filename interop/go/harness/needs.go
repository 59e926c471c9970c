package harness

import (
	"os/exec"
	"testing"
)

// Needs skips a test unless all these programs are installed.
func Needs(tb testing.TB, programs ...string) {
	tb.Helper()
	for _, program := range programs {
		if _, err := exec.LookPath(program); err != nil {
			tb.Skipf("%s is not installed", program)
		}
	}
}

// NeedsNamespaces skips a test unless it may give processes a world of their own.
func NeedsNamespaces(tb testing.TB) {
	tb.Helper()
	Needs(tb, "unshare")
	if out, err := exec.Command("unshare", "--pid", "--ipc", "--net", "--fork", "--mount-proc", "true").CombinedOutput(); err != nil {
		tb.Skipf("the right to create namespaces is missing (run as root): %v: %s", err, out)
	}
}

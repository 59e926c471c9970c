package harness

import (
	"os/exec"
	"path/filepath"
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

// Installed finds a program where .ci/install puts it, below build/PREFIX, or else on the PATH.
// It skips the test if there is none.
func Installed(tb testing.TB, prefix, name string) string {
	tb.Helper()
	if path, err := exec.LookPath(filepath.Join(Root(), "build", prefix, "bin", name)); err == nil {
		return path
	}
	Needs(tb, name)
	return name
}

// Glob lists what matches a pattern, and fails the test if nothing does.
func Glob(tb testing.TB, pattern string) []string {
	tb.Helper()
	found, err := filepath.Glob(pattern)
	if err != nil || len(found) == 0 {
		tb.Fatalf("nothing matches %s: %v", pattern, err)
	}
	return found
}

// NeedsNamespaces skips a test unless it may give processes a world of their own.
func NeedsNamespaces(tb testing.TB) {
	tb.Helper()
	Needs(tb, "unshare")
	if out, err := exec.Command("unshare", "--pid", "--ipc", "--net", "--fork", "--mount-proc", "true").CombinedOutput(); err != nil {
		tb.Skipf("the right to create namespaces is missing (run as root): %v: %s", err, out)
	}
}

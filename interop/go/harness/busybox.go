package harness

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// BusyBox makes a directory for PATH with BusyBox's tools, except those named.
func BusyBox(tb testing.TB, without ...string) string {
	tb.Helper()
	busybox, err := exec.LookPath("busybox")
	if err != nil {
		tb.Skip("needs busybox")
	}
	dir := tb.TempDir()
	for _, tool := range strings.Fields(mustPrint(busybox, "--list")) {
		if slices.Contains(without, tool) {
			continue
		}
		if err := os.Symlink(busybox, filepath.Join(dir, tool)); err != nil {
			tb.Fatal(err)
		}
	}
	return dir
}

// UseShell makes shell the interpreter of the /bin/sh scripts that match pattern.
func UseShell(tb testing.TB, shell, pattern string) {
	tb.Helper()
	scripts, err := filepath.Glob(pattern)
	if err != nil || len(scripts) == 0 {
		tb.Fatalf("no script matches %s", pattern)
	}
	for _, script := range scripts {
		text, err := os.ReadFile(script)
		if err != nil {
			tb.Fatal(err)
		}
		if rest, isScript := strings.CutPrefix(string(text), "#!/bin/sh\n"); isScript {
			if err := os.WriteFile(script, []byte("#!"+shell+"\n"+rest), 0o755); err != nil {
				tb.Fatal(err)
			}
		}
	}
}

package ctl

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"kvorum.dev/interop/harness"
)

const tab, clearLine = "\t", "\x15"

// TestShellsCompleteByTab types into real shells: each Tab must show the rest
// of a command, a flag, or a flag's value.
func TestShellsCompleteByTab(t *testing.T) {
	ours := harness.SubjectTool("etcdctl")
	dir := t.TempDir()
	if err := os.Symlink(ours, filepath.Join(dir, "etcdctl")); err != nil {
		t.Fatal(err)
	}
	for shell, setUp := range map[string][]string{
		"bash": {"--norc", "--noprofile", "-i"},
		"zsh":  {"-f", "-i"},
	} {
		t.Run(shell, func(t *testing.T) {
			path, err := exec.LookPath(shell)
			if err != nil {
				t.Skipf("%s is not installed", shell)
			}
			source := "source <(etcdctl completion " + shell + "); echo rea''dy\n"
			if shell == "zsh" {
				source = "autoload -U compinit; compinit -u -d " + dir + "/dump; " + source
			}
			cmd := exec.Command(path, setUp...)
			cmd.Dir = dir
			cmd.Env = append(os.Environ(), "PATH="+dir+":"+os.Getenv("PATH"), "PS1=? ", "TERM=dumb", "HOME="+dir)
			onTerminal(t, shell, cmd,
				types("? ", source),
				types("ready", "etcdctl lea"+tab),
				types("lease", "gr"+tab),
				types("ant", clearLine+"etcdctl get --print-v"+tab),
				types("alue-only", clearLine+"etcdctl get k --order=DE"+tab),
				types("SCEND", clearLine+"etcdctl get k --sort-by VA"+tab),
				types("LUE", clearLine+"exit\n"))
		})
	}
}

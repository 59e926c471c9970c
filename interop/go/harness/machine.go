package harness

import (
	"errors"
	"os"
	"os/exec"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// Machine is the process ID of a systemd that is the first process of its own namespaces.
type Machine string

// Boot runs a command that becomes systemd, in a cgroup below the test's own. The machine ends with the test.
func Boot(t *testing.T, commandLine ...string) Machine {
	t.Helper()
	NeedsNamespaces(t)
	Needs(t, "findmnt", "nsenter", "pgrep")
	parent := MustRun(t, "sh", "-c", `printf %s "$(findmnt -nfo TARGET -t cgroup2)$(sed -n 's/^0:://p' /proc/self/cgroup)"`)
	if !strings.HasPrefix(parent, "/sys/") {
		t.Skip("needs cgroup v2")
	}
	cgroup, err := os.MkdirTemp(parent, "kvorum-test-")
	Must(t, err)
	command := exec.Command("sh", append([]string{"-ec", `echo $$ >"$0/cgroup.procs"
exec unshare --pid --fork --kill-child --mount --cgroup --net --uts --ipc "$@"`, cgroup}, commandLine...)...)
	command.Stderr = os.Stderr
	command.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	Must(t, command.Start())
	t.Cleanup(func() {
		_ = command.Process.Kill()
		_ = command.Wait()
		Await(t, "the removal of the cgroup", func() error {
			return exec.Command("find", cgroup, "-type", "d", "-delete").Run()
		})
	})
	var m Machine
	Await(t, "systemd", func() error {
		child, _ := exec.Command("pgrep", "-x", "systemd", "-P", strconv.Itoa(command.Process.Pid)).Output()
		m = Machine(strings.TrimSpace(string(child)))
		if m == "" || m.Run("systemctl is-active systemd-journald").Status != 0 {
			return errors.New("the journal is not active")
		}
		return nil
	})
	return m
}

// Run runs a shell script as root of the machine. The script ends at the first command that fails.
func (m Machine) Run(script string, arguments ...string) Outcome {
	return Run(3*time.Minute, "", nil, append([]string{
		"nsenter", "--all", "--target", string(m), "env", "-i", "PATH=/usr/local/bin:/usr/bin:/usr/sbin", "sh", "-euc", script, "sh",
	}, arguments...)...)
}

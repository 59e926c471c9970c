package ctl

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"
	"kvorum.dev/interop/harness"
)

// typed is the input that a user types after some output. A secret is typed once the terminal's echo is off.
type typed struct {
	after, keys string
	secret      bool
}

func types(after, keys string) typed       { return typed{after, keys, false} }
func typesSecret(after, keys string) typed { return typed{after, keys, true} }

const interrupt = "\x03" // Ctrl-C

// atTerminal runs a command on a terminal of its own. Its output is all that
// the terminal shows, echoes included.
func (x *target) atTerminal(t *testing.T, s step, script ...typed) harness.Outcome {
	t.Helper()
	line := x.commandLine(s)
	return x.masked(onTerminal(t, x.name, exec.Command(line[0], line[1:]...), script...), s.mask)
}

func onTerminal(t *testing.T, name string, cmd *exec.Cmd, script ...typed) harness.Outcome {
	t.Helper()
	master, slave := openTerminal(t)
	defer master.Close()
	cmd.Stdin, cmd.Stdout, cmd.Stderr = slave, slave, slave
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true, Pdeathsig: syscall.SIGKILL}
	err := cmd.Start()
	slave.Close()
	if err != nil {
		t.Fatal(err)
	}
	timer := time.AfterFunc(commandTimeout, func() { _ = cmd.Process.Kill() })
	defer timer.Stop()
	screen := &output{}
	read := make(chan struct{})
	go func() {
		defer close(read)
		_, _ = io.Copy(screen, master) // ends with EIO once the other end is closed
	}()
	seen := 0
	for _, next := range script {
		for !strings.Contains(screen.String()[seen:], next.after) || next.secret && echoes(t, master) {
			select {
			case <-read:
				t.Fatalf("%s: %v ended before it showed %q:\n%s", name, cmd.Args[1:], next.after, screen)
			case <-time.After(5 * time.Millisecond):
			}
		}
		seen = len(screen.String())
		if _, err := io.WriteString(master, next.keys); err != nil {
			t.Fatal(err)
		}
	}
	_ = cmd.Wait()
	<-read
	text := strings.ReplaceAll(screen.String(), "\r\n", "\n")
	return harness.Outcome{Stdout: text, Status: cmd.ProcessState.ExitCode()}
}

func echoes(t *testing.T, terminal *os.File) bool {
	t.Helper()
	state, err := unix.IoctlGetTermios(int(terminal.Fd()), unix.TCGETS)
	if err != nil {
		t.Fatal(err)
	}
	return state.Lflag&unix.ECHO != 0
}

func openTerminal(t *testing.T) (master, slave *os.File) {
	t.Helper()
	master, err := os.OpenFile("/dev/ptmx", os.O_RDWR, 0)
	if err != nil {
		t.Skipf("needs pseudo-terminals: %v", err)
	}
	if err := unix.IoctlSetPointerInt(int(master.Fd()), unix.TIOCSPTLCK, 0); err != nil {
		t.Fatal(err)
	}
	number, err := unix.IoctlGetInt(int(master.Fd()), unix.TIOCGPTN)
	if err != nil {
		t.Fatal(err)
	}
	slave, err = os.OpenFile(fmt.Sprintf("/dev/pts/%d", number), os.O_RDWR|syscall.O_NOCTTY, 0)
	if err != nil {
		t.Fatal(err)
	}
	return master, slave
}

// atTerminals compares what all pairs show on a terminal.
func (b *pairs) atTerminals(s step, script ...typed) {
	b.t.Helper()
	outcomes := make([]harness.Outcome, len(b.all))
	for i, side := range b.all {
		outcomes[i] = side.atTerminal(b.t, s, script...)
	}
	b.compare(strings.Join(s.args, " ")+" at a terminal", outcomes)
}

func TestPasswordsAreAskedForAndNotShown(t *testing.T) {
	b := startPairs(t, "--bcrypt-cost=4")
	first, again := "Password of ann: ", "again for confirmation: "
	b.atTerminals(ctl("user add ann"), typesSecret(first, "pw\n"), typesSecret(again, "pw\n"))
	b.atTerminals(ctl("user add bob"), typesSecret(first[:12], "pw\n"), typesSecret(again, "other\n"))
	b.atTerminals(ctl("user add bob"), typesSecret(first[:12], "\n"))
	b.atTerminals(ctl("user passwd ann"), typesSecret(first, " new \n"), typesSecret(again, "new\n"))
	b.run(ctl("user add root:secret"), ctl("user grant-role root root"), ctl("auth enable"))
	b.atTerminals(ctl("user list --user root"), typesSecret("Password: ", "secret\n"))
	b.atTerminals(ctl("user list --user root"), typesSecret("Password: ", "wrong\n"))
	b.atTerminals(ctl("user list --user ann"), typesSecret("Password: ", "new\n"))
}

func TestTransactionsWatchesAndLocksAtATerminal(t *testing.T) {
	b := startPairs(t)
	lease := newMask(`/[0-9a-f]{10,16}`, "/LEASE")
	// Nothing is typed before the last byte of an output: the echo would land in its middle.
	b.atTerminals(ctl("txn -i"), types("compares:\r\n", "ver(\"a\") = \"0\"\n\n"),
		types("del):\r\n", "put a 1\nget a\n\n"), types("del):\r\n", "\n"))
	b.atTerminals(ctl("watch -i"), types("", "watch a --rev 2\n"), types("PUT\r\na\r\n1\r\n", interrupt))
	b.atTerminals(ctl("lock m").masking(lease), types("\r\n\r\n", interrupt))
	b.atTerminals(ctl("elect e me").masking(lease), types("me\r\n", interrupt))
	b.run(ctl("get '' --prefix --keys-only"))
}

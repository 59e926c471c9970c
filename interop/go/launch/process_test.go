package launch

import (
	"bytes"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	"kvorum.dev/interop/harness"
)

// prelude is what the scripts of these tests share. `await` repeats a command until it succeeds.
const prelude = `await() { until "$@"; do sleep 0.02; done; }
cd "$DIR"
`

// script runs bash in a fresh directory, $DIR, with the programs $CTL and $UTL and a server for $CTL.
func script(t *testing.T, server *harness.Member, tool func(string) string, text string) harness.Outcome {
	t.Helper()
	return harness.Run(patience, "", []string{
		"DIR=" + t.TempDir(), "CTL=" + tool("etcdctl"), "UTL=" + tool("etcdutl"),
		"ETCDCTL_ENDPOINTS=" + server.Endpoint(), "ETCDCTL_DIAL_TIMEOUT=30s", "ETCDCTL_COMMAND_TIMEOUT=30s",
	}, "env", "--default-signal", "bash", "-c", prelude+text)
}

func TestTheToolsBehaveAsNativePrograms(t *testing.T) {
	server := harness.StartReference(t)
	for _, c := range []struct{ name, script, want string }{
		{"the process has the tool's name",
			`"$CTL" lock name -- sh -c 'cat /proc/$PPID/comm; basename "$(tr "\0" "\n" </proc/$PPID/cmdline | head -n 1)"'`,
			"etcdctl\netcdctl\n"},
		{"a link to bin, and CDPATH",
			`ln -s "${CTL%/*}" link; CDPATH=$DIR link/etcdctl put k v`,
			"OK\n"},
		{"a removed working directory",
			`mkdir gone; cd gone; rmdir ../gone; exec 9</dev/null
"$CTL" snapshot save ../db >/dev/null && "$UTL" snapshot restore ../db --data-dir "$DIR/new" >/dev/null && ls "$DIR/new"
"$CTL" snapshot save db >/dev/null || echo refused
"$CTL" lock removed ls ../new`,
			"member\nrefused\nmember\n"},
		{"closed streams",
			`"$CTL" lock closed -- sh -c 'readlink /proc/$PPID/fd/[012] >streams' <&- >&- 2>&-; echo $?; cat streams`,
			"0\n/dev/null\n/dev/null\n/dev/null\n"},
		{"a full stderr does not change the exit status",
			`"$CTL" get 2>/dev/full; echo $?`,
			"128\n"},
		{"a command gets the caller's descriptors and no others",
			`exec 9< <(echo nine) 8</dev/null; ls /proc/self/fd >direct; "$CTL" lock fds ls /proc/self/fd >locked; diff direct locked
"$CTL" lock fds -- sh -c 'cat <&9; cat "$0"' <(echo pipe)`,
			"nine\npipe\n"},
		{"a command gets the caller's environment and limit, and default signals",
			`ulimit -Sn 300; export LC_ALL=POSIX; PATH=${CTL%/*}:$PATH; export SEEN=$PATH; trap '' HUP
"$CTL" lock state -- sh -c 'ulimit -n; echo $LC_ALL; [ "$PATH" = "$SEEN" ] && echo same'
"$CTL" lock state -- grep -E '^Sig(Blk|Ign)' /proc/self/status
"$CTL" lock state etcdctl put k v`,
			"300\nPOSIX\nsame\nSigBlk:\t0000000000000000\nSigIgn:\t0000000000000001\nOK\n"},
		{"lock in the background ends on SIGINT, and ignores what Go ignores",
			`trap '' HUP; "$CTL" lock background >key & await test -s key
kill -HUP $!; kill -USR1 $!; kill -ALRM $!; kill -INT $!; wait $!; echo $?`,
			"0\n"},
		{"SIGTERM ends a tool that was started with SIGTERM ignored",
			`"$CTL" put term v; trap '' TERM; "$CTL" watch term --rev 1 >seen & await test -s seen; kill $!; wait $!; echo $?`,
			"OK\n143\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			for _, tool := range []func(string) string{harness.Tool, harness.SubjectTool} {
				if o := script(t, server, tool, c.script); o.Stdout != c.want {
					t.Errorf("%s: %q instead of %q\n%s", tool("etcdctl"), o.Stdout, c.want, o.Stderr)
				}
			}
		})
	}
}

func TestAFullStdoutIsReported(t *testing.T) {
	o := harness.Run(patience, "", nil, "sh", "-c", `"$0" version >/dev/full`, harness.SubjectTool("etcdctl"))
	if o.Status != 6 || o.Stderr != "Error: write /dev/stdout: no space left on device\n" {
		t.Errorf("status %d\n%s", o.Status, o.Stderr)
	}
}

func mustDieOf(t *testing.T, command *exec.Cmd, signal syscall.Signal) {
	t.Helper()
	timer := time.AfterFunc(patience, func() { _ = command.Process.Kill() })
	defer timer.Stop()
	err := command.Wait()
	if command.ProcessState.Sys().(syscall.WaitStatus).Signal() != signal {
		t.Errorf("%s: %v instead of death by %v", command.Path, err, signal)
	}
}

func TestABrokenPipeKillsATool(t *testing.T) {
	for _, tool := range append(harness.Both("etcdctl"), harness.Both("etcdutl")...) {
		reader, writer, err := os.Pipe()
		harness.Must(t, err)
		harness.Must(t, reader.Close())
		command := exec.Command(tool, "version")
		command.Stdout = writer
		harness.Must(t, command.Start())
		harness.Must(t, writer.Close())
		mustDieOf(t, command, syscall.SIGPIPE)
	}
}

// A shell leaves a loop only if its command died of SIGINT, not if the command exited with 130.
func TestSignalsKillATool(t *testing.T) {
	for name, words := range map[string][]string{"etcdctl": {"put", "k"}, "etcdutl": {"completion", "bash"}} {
		for _, signal := range []syscall.Signal{syscall.SIGHUP, syscall.SIGINT} {
			// The tool blocks: etcdctl on its stdin after it has read a byte, etcdutl on its full stdout.
			in, input, err := os.Pipe()
			harness.Must(t, err)
			output, out := smallPipe(t, 0)
			_, err = input.WriteString("v")
			harness.Must(t, err)
			_, err = out.Write(make([]byte, os.Getpagesize()))
			harness.Must(t, err)
			command := exec.Command(harness.SubjectTool(name), words...)
			command.Stdin, command.Stdout = in, out
			harness.Must(t, command.Start())
			await(t, name+" blocks", func() bool { return unread(t, in) == 0 || writesToPipe(command.Process.Pid) })
			harness.Must(t, command.Process.Signal(signal))
			mustDieOf(t, command, signal)
			for _, file := range []*os.File{in, input, output, out} {
				file.Close()
			}
		}
	}
}

// smallPipe holds one page. The flags are those of its writing end.
func smallPipe(t *testing.T, flags int) (reader, writer *os.File) {
	t.Helper()
	var fds [2]int
	harness.Must(t, syscall.Pipe2(fds[:], syscall.O_CLOEXEC))
	reader, writer = os.NewFile(uintptr(fds[0]), "reader"), os.NewFile(uintptr(fds[1]), "writer")
	for command, value := range map[int]int{syscall.F_SETPIPE_SZ: os.Getpagesize(), syscall.F_SETFL: flags} {
		if _, _, errno := syscall.Syscall(syscall.SYS_FCNTL, uintptr(fds[1]), uintptr(command), uintptr(value)); errno != 0 {
			t.Fatal(errno)
		}
	}
	return reader, writer
}

// unread is the number of bytes in a pipe.
func unread(t *testing.T, pipe *os.File) int {
	t.Helper()
	var n int32
	if _, _, errno := syscall.Syscall(syscall.SYS_IOCTL, pipe.Fd(), syscall.TIOCINQ, uintptr(unsafe.Pointer(&n))); errno != 0 {
		t.Fatal(errno)
	}
	return int(n)
}

// writesToPipe tells whether a thread of the process is blocked in a write to its stdout.
func writesToPipe(pid int) bool {
	threads, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/syscall", pid))
	for _, thread := range threads {
		if call, _ := os.ReadFile(thread); strings.HasPrefix(string(call), fmt.Sprintf("%d 0x1 ", syscall.SYS_WRITE)) {
			return true
		}
	}
	return false
}

func TestOutputToANonBlockingPipeIsComplete(t *testing.T) {
	server := harness.StartReference(t)
	value := strings.Repeat("v", 100_000)
	harness.Run(patience, "", nil, harness.Etcdctl(server.Endpoint(), "put", "k", value)...)
	reader, writer := smallPipe(t, syscall.O_NONBLOCK)
	defer reader.Close()
	command := exec.Command(harness.SubjectTool("etcdctl"), "--endpoints", server.Endpoint(), "--command-timeout=30s", "get", "k")
	var stderr bytes.Buffer
	command.Stdout, command.Stderr = writer, &stderr
	harness.Must(t, command.Start())
	harness.Must(t, writer.Close())
	got, err := io.ReadAll(reader)
	harness.Must(t, err)
	if err := command.Wait(); err != nil || string(got) != "k\n"+value+"\n" {
		t.Errorf("%v, with %d bytes\n%s", err, len(got), &stderr)
	}
}

package launch

import (
	"strings"
	"syscall"
	"testing"

	"kvorum.dev/interop/harness"
)

// holder starts a command under the lock `job`. The command has a child and an orphan, and writes their IDs and its own.
const holder = `"$CTL" lock job --ttl=$TTL -- sh -c "$BEFORE"'
sleep 100 & echo $! $$ $(sleep 100 >/dev/null & echo $!) >pids; echo $ETCD_LOCK_KEY >key; wait' 2>&1 &
await test -s key
`

// outcome prints the status of etcdctl, and every process of the command that is left.
const outcome = `
wait $!; echo $?
for pid in $(cat pids); do ! grep -qs . /proc/$pid/cmdline || { echo "$pid runs on"; kill -9 $pid; }; done`

func TestACommandDoesNotOutliveItsLock(t *testing.T) {
	server := harness.StartReference(t)
	const lost = "Error: lock lost while the command ran: "
	const ended = "; the command has been ended\n"
	for _, c := range []struct{ name, script, start, end string }{
		{"a revoked lease, and a command that ignores SIGTERM",
			`TTL=600 BEFORE='trap "" TERM'` + "\n" + holder + `"$CTL" lease revoke $(cut -d/ -f2 key) >/dev/null` + outcome,
			lost, "was revoked" + ended + "1\n"},
		{"a deleted key",
			"TTL=600\n" + holder + `"$CTL" del $(cat key) >/dev/null` + outcome,
			lost + "its key was deleted", ended + "1\n"},
		{"a key that is deleted just before the command's end",
			`"$CTL" lock last -- sh -c 'exec "$CTL" del $ETCD_LOCK_KEY >/dev/null' 2>&1; echo $?`,
			lost + "its key was deleted", ended + "1\n"},
		{"SIGHUP for etcdctl alone",
			"TTL=600\n" + holder + `kill -HUP $!` + outcome + `; "$CTL" lock job echo free`,
			"Error: hangup", ended + "129\nfree\n"},
	} {
		t.Run(c.name, func(t *testing.T) {
			o := script(t, server, harness.SubjectTool, c.script)
			if !strings.HasPrefix(o.Stdout, c.start) || !strings.HasSuffix(o.Stdout, c.end) {
				t.Errorf("%s%s", o.Stdout, o.Stderr)
			}
		})
	}
	t.Run("a frozen server", func(t *testing.T) {
		defer server.Process().Signal(syscall.SIGCONT)
		o := script(t, server, harness.SubjectTool, "TTL=3\n"+holder+"kill -STOP "+pidOf(server)+outcome)
		if o.Stdout != lost+"its lease could not be renewed within 3s"+ended+"1\n" {
			t.Errorf("%s%s", o.Stdout, o.Stderr)
		}
	})
}

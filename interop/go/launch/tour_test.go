package launch

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"kvorum.dev/interop/harness"
)

const tour = "docs/tour.md"

// TestTheTourWorksWhenPasted pastes all blocks twice into this checkout.
func TestTheTourWorksWhenPasted(t *testing.T) {
	lines := append(pageLines(t, tour), pageLine{text: `[ -n "$demo" ] && [ ! -e "$demo" ] # the data is removed`})
	terminal{dir: builtCheckout(t)}.pasteCleanly(t, slices.Repeat(lines, 2))
}

// besideEtcd is a terminal in whose network a real etcd already serves clients
// on the port. After the paste, the terminal prints that etcd's state.
func besideEtcd(t *testing.T, port int) terminal {
	t.Helper()
	return terminal{
		dir: builtCheckout(t),
		before: fmt.Sprintf(`
url=http://127.0.0.1:%d etcdctl='%s'
'%s' --data-dir '%s' --listen-client-urls $url --advertise-client-urls $url 2>/dev/null &
etcd=$!
until "$etcdctl" --endpoints=$url endpoint health >/dev/null 2>&1; do kill -0 $etcd || exit; done
state() {
  "$etcdctl" --endpoints=$url endpoint status -w fields | grep -E '"(Revision|RaftIndex)"'
}
before=$(state)`, port, harness.Tool("etcdctl"), harness.Reference(), filepath.Join(t.TempDir(), "etcd")),
		// Every write, also of a lease or a user, raises the Raft index.
		after: `
after=$(state)
if [ -n "$before" ] && [ "$after" = "$before" ]; then echo unchanged; else echo "$before, then $after"; fi
kill $etcd
wait $etcd 2>/dev/null`,
	}
}

// TestTheTourLeavesARunningEtcdAlone pastes the tour while a real etcd runs.
func TestTheTourLeavesARunningEtcdAlone(t *testing.T) {
	lines := pageLines(t, tour)
	t.Run("on the default port", func(t *testing.T) {
		tr := besideEtcd(t, 2379).paste(t, lines)
		tr.mustMatch(t, lines)
		if tr.after != "unchanged\n" {
			t.Errorf("the running etcd has changed: %s", tr.after)
		}
	})
	// The tour's server cannot start here, and the paste must still end.
	t.Run("on the port of the tour", func(t *testing.T) {
		last := len(lines) - 1
		showLog := pageLine{text: `grep -o 'address already in use' "$demo/log"`}
		tr := besideEtcd(t, 23790).paste(t, slices.Insert(slices.Clone(lines), last, showLog))
		if tr.results[last].status != "0" {
			t.Errorf("the log does not say why the server has exited: %q", tr.results[last].output)
		}
		if tr.after != "unchanged\n" {
			t.Errorf("the running etcd has changed: %s", tr.after)
		}
	})
}

// TestTheTourEndsOutsideACheckout pastes the tour where bin/etcd does not exist.
func TestTheTourEndsOutsideACheckout(t *testing.T) {
	dir := t.TempDir()
	terminal{dir: dir}.paste(t, pageLines(t, tour))
	if left, err := os.ReadDir(dir); err != nil || len(left) > 0 {
		t.Errorf("the paste has left %v (%v)", left, err)
	}
}

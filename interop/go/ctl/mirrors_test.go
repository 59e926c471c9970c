package ctl

import (
	"fmt"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// TestAMirrorFollowsItsSource copies keys of a server to another prefix on it.
func TestAMirrorFollowsItsSource(t *testing.T) {
	b := startPairs(t)
	b.run(ctl("put a/1 one"), ctl("put a/2 two"), ctl("put other 3"))
	line := "make-mirror --prefix a/ --dest-prefix b/ "
	runs := make([]*session, len(b.all))
	for i, side := range b.all {
		runs[i] = side.start(t, ctl(line+"--max-txn-ops 2 "+side.member.Endpoint()))
		side.awaitKey(t, "b/2", "two")
	}
	b.run(ctl("put a/3 three"), ctl("del a/1"), ctl("txn").input("\nput a/4 4\nput a/5 5\nput a/6 6\ndel a/2\n\n\n"), ctl("put a/7 last"))
	for _, side := range b.all {
		side.awaitKey(t, "b/7", "last")
	}
	b.run(ctl("get '' --prefix"))
	for _, run := range runs {
		if o := run.end(true); o.Stdout != "" {
			t.Errorf("%s prints %q", run.x.name, o.Stdout)
		}
	}
}

func (x *target) awaitKey(t *testing.T, key, value string) {
	t.Helper()
	harness.Await(t, key+"="+value+" on "+x.name, func() error {
		if o := x.run(ctl("get " + key + " --print-value-only")); strings.TrimSpace(o.Stdout) != value {
			return fmt.Errorf("%+v", o)
		}
		return nil
	})
}

func TestTheMemoryThatDataTakes(t *testing.T) {
	harness.LongTier(t)
	b := startPairs(t)
	size := newMask(`used : -?[\d.]+ MB`, "used : N MB")
	progress := newMask(`(?s)[^\n]*\d+ / \d+.*`, "")
	b.run(ctl("check datascale --load small --auto-compact --auto-defrag").masking(size, progress),
		ctl("get '' --prefix --keys-only"), ctl("put /etcdctl-check-datascale/k v"), ctl("check datascale"),
		ctl("put /etcdctl-check-perf/k v"), ctl("check perf"), ctl("check perf --prefix /etcdctl-check-datascale/"))
}

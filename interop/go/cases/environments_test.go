package cases

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

func TestEveryScriptOfOperationsPasses(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "curl", "openssl", "pgrep", "python3")
	for _, script := range harness.Shared(t, "cases/operations/*.sh") {
		t.Run(nameOf(script), func(t *testing.T) {
			bin := harness.ReleaseBin()
			runIsolated(t, []string{"ETCDCTL=" + filepath.Join(bin, "etcdctl")}, script, filepath.Join(bin, "etcd"))
		})
	}
}

func TestEveryScriptOfNetworksPasses(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "curl", "haproxy", "nginx", "openssl", "python3", "qemu-x86_64")
	for _, script := range harness.Shared(t, "cases/network/*.sh") {
		t.Run(nameOf(script), func(t *testing.T) {
			runIsolated(t, []string{"JAVA25=" + harness.Java()}, script, harness.ReleaseBin(), filepath.Dir(harness.Reference()))
		})
	}
}

// conditions are the cases of distance, stalled clients, memory limits and
// containers. The others in their folders need features that are not built.
var conditions = []string{
	"conditions/backup-directory-shared-by-two-user-ids",
	"conditions/certificate-user-while-roles-change",
	"conditions/etcdctl-endpoints-in-quotes",
	"conditions/heap-while-a-follower-gets-a-snapshot",
	"conditions/large-put-takes-few-round-trips",
	"conditions/many-leases-on-one-stream-across-sites",
	"conditions/stop-lets-a-running-put-finish",
	"conditions/unfinished-headers-leave-room",
	"conditions/volume-below-a-read-only-image",
	"conditions/watchers-that-stop-reading",
	"reports/paused-watcher-with-the-default-message-limit",
}

func TestTheScriptsOfHardConditionsPass(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "curl", "mksquashfs", "openssl", "python3")
	bin := harness.ReleaseBin()
	for _, name := range conditions {
		t.Run(filepath.Base(name), func(t *testing.T) {
			script := harness.Shared(t, "cases/"+name+".sh")[0]
			runIsolated(t, []string{"ETCDCTL=" + filepath.Join(bin, "etcdctl")}, script, filepath.Join(bin, "etcd"))
		})
	}
}

// services are the cases of init scripts, the journal and the limits of a unit.
var services = []string{
	"init-script-finds-and-stops-the-server", "journal-gets-the-priority-of-a-line",
	"tools-under-a-limit-on-address-space", "unit-denies-writable-code",
}

func TestTheScriptsOfServiceManagersPass(t *testing.T) {
	harness.LongTier(t)
	harness.Needs(t, "curl", "python3")
	bin := harness.ReleaseBin()
	// Init scripts are for machines without systemd.
	withoutSystemd := filepath.Join(t.TempDir(), "without-systemd")
	text := `exec unshare --mount sh -c 'mount -t tmpfs none /run && exec bash "$@"' sh "$@"`
	if err := os.WriteFile(withoutSystemd, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	for _, name := range services {
		t.Run(name, func(t *testing.T) {
			script := harness.Shared(t, "cases/reports/"+name+".sh")[0]
			runIsolated(t, []string{"ETCDCTL=" + filepath.Join(bin, "etcdctl")}, withoutSystemd, script, filepath.Join(bin, "etcd"))
		})
	}
}

func nameOf(script string) string { return strings.TrimSuffix(filepath.Base(script), ".sh") }

// runIsolated gives a script its own network, with only loopback in it, because
// the scripts use fixed ports. As in many containers, the host's name does not
// resolve there.
func runIsolated(t *testing.T, environment []string, script string, arguments ...string) {
	t.Helper()
	harness.Needs(t, "ip", "unshare")
	harness.NeedsNamespaces(t)
	command := []string{
		"timeout", strconv.Itoa(int(patience.Seconds())), // ends the servers, too
		"unshare", "--net", "--uts", "sh", "-c", `ip link set lo up && hostname unlisted && exec bash "$@"`, "sh", script,
	}
	o := harness.Run(patience+time.Minute, "", environment, append(command, arguments...)...)
	t.Log(strings.TrimSpace(o.Stdout + o.Stderr))
	if o.Status != 0 {
		t.Errorf("status %d", o.Status)
	}
}

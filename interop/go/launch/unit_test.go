package launch

import (
	"os"
	"testing"

	"kvorum.dev/interop/harness"
)

// The machine is a directory, with nothing but systemd's own units.
func TestSystemdTakesTheUnitAndMakesItsUser(t *testing.T) {
	harness.Needs(t, "systemd-analyze", "systemd-sysusers", "systemctl")
	if os.Getuid() != 0 {
		t.Skip("needs root, to create a user")
	}
	root := t.TempDir()
	sh(t, `cd "$1"
mkdir -p opt etc/systemd/system
cp -R --parents /usr/lib/systemd/system .
cp -L --parents /bin/sh .
mv "$2" opt/kvorum
cp opt/kvorum/share/etcd.service etc/systemd/system
systemd-sysusers --root="$1" - <opt/kvorum/share/sysusers.conf
systemctl --root="$1" enable etcd
grep "^$(sed -n 's/^User=//p' etc/systemd/system/etcd.service):" etc/passwd`, root, unpacked(t))

	// A misspelt setting is only complained of.
	if complaints := sh(t, `systemd-analyze verify --root="$1" --recursive-errors=no etcd.service`, root); complaints != "" {
		t.Error(complaints)
	}
}

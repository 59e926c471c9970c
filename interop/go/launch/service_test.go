package launch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// withUnit boots a machine that has the unit of the packages.
func withUnit(t *testing.T) machine {
	m := boot(t)
	m.must(t, "cp /opt/kvorum/share/etcd.service /etc/units; systemctl daemon-reload")
	return m
}

func (m machine) must(t *testing.T, script string, arguments ...string) string {
	t.Helper()
	o := m.Run("export ETCDCTL_COMMAND_TIMEOUT=1m\n"+script, arguments...)
	if o.Status != 0 {
		t.Fatalf("%s\nstatus %d: %s%s\n%s", script, o.Status, o.Stdout, o.Stderr, m.Run("journalctl -n 20").Stdout)
	}
	return strings.TrimSpace(o.Stdout + o.Stderr)
}

func TestTheUnitCreatesItsDirectoryOrFollowsALinkToADataDisk(t *testing.T) {
	m := withUnit(t)
	if got := m.must(t, "systemctl start etcd; etcdctl put key value >/dev/null; systemctl stop etcd; stat -c '%U %a' /var/lib/etcd"); got != "etcd 700" {
		t.Errorf("the directory is %s", got)
	}
	m.must(t, "mkdir /disk; mv /var/lib/etcd /moved; chown -R root /moved; ln -s /disk/etcd /var/lib/etcd")
	if o := m.Run("systemctl start etcd"); o.Status == 0 {
		t.Error("the member starts without its disk")
	}
	if got := m.must(t, "systemctl stop etcd; mv /moved /disk/etcd; systemctl start etcd; etcdctl get key --print-value-only"); got != "value" {
		t.Errorf("the key is %q", got)
	}
}

func TestABootWithoutAQuorumReachesItsTarget(t *testing.T) {
	got := withUnit(t).must(t, `echo ETCD_INITIAL_CLUSTER=default=http://localhost:2380,absent=http://localhost:1 >/etc/default/etcd
printf '[Unit]\nWants=etcd.service\n' >/etc/units/multi-user.target; systemctl daemon-reload
timeout 60 systemctl start multi-user.target
until journalctl -u etcd | grep -q 'now serving peer'; do sleep 0.1; done
systemctl show --value -p ActiveState etcd`)
	if got != "activating" {
		t.Errorf("the member is %s", got)
	}
}

func TestAFailedRestartFailsTheUpgradeUntilItsCauseIsMended(t *testing.T) {
	m := withUnit(t)
	script, err := os.ReadFile(filepath.Join(harness.Root(), "dist", "package", "postinstall"))
	harness.Must(t, err)
	m.must(t, `[ ! -e /usr/sbin/policy-rc.d ] || mount --bind /bin/true /usr/sbin/policy-rc.d # that of a container image
mkdir /etc/sysusers.d; cp /opt/kvorum/share/sysusers.conf /etc/sysusers.d/kvorum.conf
printf %s "$1" >/run/postinstall; systemctl start etcd; echo ETCD_HEARTBEAT_INTERVAL=0 >/etc/default/etcd`, string(script))
	for _, call := range []string{"configure 1.0.0", "2"} { // of dpkg and of rpm
		if o := m.Run("sh /run/postinstall " + call); o.Status == 0 || !strings.Contains(o.Stderr, "has failed to restart") {
			t.Errorf("%s: status %d\n%s", call, o.Status, o.Stderr)
		}
	}
	m.must(t, "rm /etc/default/etcd; sh /run/postinstall configure 1.0.0; etcdctl put key value")
}

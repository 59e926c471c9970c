package platforms

import (
	"path/filepath"
	"testing"

	"kvorum.dev/interop/harness"
)

// packageManager has the commands of one package format. The directory `next` has a later revision of the package.
type packageManager struct {
	prepare, install, upgrade, reinstall, verify, remove, restoreSettings, purge string
}

var apt = packageManager{
	install:   "apt-get install ./kvorum_*.deb",
	upgrade:   "apt-get install ./next/*.deb",
	reinstall: "dpkg -i next/*.deb",
	verify:    "dpkg --verify kvorum",
	remove:    "apt-get remove kvorum",
	purge:     "apt-get purge kvorum",
}

// On Debian, the database of rpm does not know the installed dependencies. Other systems lack deb-systemd-invoke.
var rpm = packageManager{
	prepare:         "apt-get install rpm; rm /usr/bin/deb-systemd-invoke",
	install:         "rpm --nodeps -i kvorum-*.rpm",
	upgrade:         "rpm --nodeps -U next/*.rpm",
	reinstall:       "rpm --nodeps -U --replacepkgs next/*.rpm",
	verify:          "rpm --nodeps --verify kvorum",
	remove:          "rpm -e kvorum",
	restoreSettings: "mv /etc/default/etcd.rpmsave /etc/default/etcd",
	purge:           "rpm -e kvorum",
}

const (
	serviceState = "echo $(systemctl is-active etcd) $(systemctl is-enabled etcd)"
	servicePID   = "systemctl show --value -p MainPID etcd"
	readGreeting = "etcdctl get greeting --print-value-only"
	verifyBackup = "etcdutl backup verify file:///mnt/backup/production --key-file /etc/etcd/backup.key"
)

// configure enables every example of the settings file, among them TLS and the backup, for a cluster of one member.
const configure = `apt-get install openssl
cd /etc/etcd
issue() { name=$1; shift; openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=$name -keyout $name.key -out $name.crt "$@"; }
issue ca
issue member -CA ca.crt -CAkey ca.key -addext basicConstraints=CA:FALSE -addext subjectAltName=IP:127.0.0.1,IP:127.0.0.2
(umask 077; openssl rand -base64 32 >backup.key)
chown etcd member.key backup.key
install -d -o etcd /mnt/backup/production
mkdir /etc/systemd/system/etcd.service.d
sed -n 's/^#   //p' /etc/default/etcd >/etc/systemd/system/etcd.service.d/override.conf
systemctl daemon-reload
sed -Ei 's/^#([A-Z])/\1/; s/,m2=.*//; s/10.0.0.1/127.0.0.2/; s/http:/https:/g; s/:23/:123/g' /etc/default/etcd
printf 'ETCDCTL_%s\n' ENDPOINTS=https://127.0.0.1:12379 CACERT=$PWD/ca.crt CERT=$PWD/member.crt KEY=$PWD/member.key >/root/client`

func TestThePackages(t *testing.T) {
	archive := released(t, "kvorum-*-linux-x86_64.tar.gz")
	harness.NeedsNamespaces(t)
	harness.Installed(t, "nfpm", "nfpm")
	packages := t.TempDir()
	harness.MustRun(t, "cp", released(t, "kvorum_*_amd64.deb"), released(t, "kvorum-*.x86_64.rpm"), packages)
	harness.MustRun(t, "env", "KVORUM_PACKAGE_REVISION=999",
		filepath.Join(harness.Root(), "dist", "packages"), archive, filepath.Join(packages, "next"))
	image := debianImage(t)

	for format, manager := range map[string]packageManager{"deb": apt, "rpm": rpm} {
		t.Run("the "+format+" from installation to purge", func(t *testing.T) {
			d := bootDebian(t, image, packages)
			d.must(manager.prepare)
			anInstalledArchiveIsNotOverwritten(d, manager)
			theInstallationStartsNothing(d, manager)
			theMemberServesWithTLSAndABackup(d)
			theMemberStartsWithoutItsBackupVolume(d)
			anUpgradeRestartsOnlyARunningMember(d, manager)
			theDataOutlivesThePackage(d, manager)
		})
	}
	t.Run("the deb in place of Debian's etcd", func(t *testing.T) {
		d := bootDebian(t, image, packages)
		debiansEtcdIsReplacedOnlyAfterItsPurge(d)
		anUpgradeEndsWithoutAQuorum(d)
	})
}

func anInstalledArchiveIsNotOverwritten(d debian, manager packageManager) {
	d.must("mkdir /opt/unpacked; ln -s unpacked /opt/kvorum")
	d.mustMention("/opt/kvorum is a link", "! "+manager.install)
	d.must("rmdir /opt/unpacked; rm /opt/kvorum")
}

func theInstallationStartsNothing(d debian, manager packageManager) {
	d.mustMention("Edit /etc/default/etcd", manager.install)
	d.mustPrint("inactive disabled", serviceState)
	d.mustPrint("inactive disabled", "systemctl preset etcd; "+serviceState)
	d.mustPrint("etcd 700\nroot 600", "ls -A /var/lib/etcd; stat -c '%U %a' /var/lib/etcd /etc/default/etcd")
	d.mustPrint("", manager.verify)
	// With AOTMode=on, a JVM fails if it rejects its start-up cache. As root, the launcher would repair the file times.
	d.must(`KVORUM_JAVA_OPTS=-XX:AOTMode=on runuser -u etcd -- sh -ec 'etcd --help; etcdctl version; etcdutl version'`)
	d.must("bolt --help")
}

func theMemberServesWithTLSAndABackup(d debian) {
	d.must(configure)
	d.must("systemctl enable --now etcd; etcdctl put greeting hello")
	d.must("grep -q libnetty_tcnative /proc/$(" + servicePID + ")/maps")
	d.await(verifyBackup)
}

func theMemberStartsWithoutItsBackupVolume(d debian) {
	d.must(`systemctl stop etcd; mv /mnt/backup /mnt/volume; mkdir /mnt/backup
mount --make-rshared / # as systemd does outside a container
echo '/absent /mnt/backup ext4 nofail' >/etc/fstab; systemctl daemon-reload
systemctl start etcd; etcdctl put late value`)
	d.await("journalctl -u etcd | grep 'the backup failed'")
	d.must("mount --bind /mnt/volume /mnt/backup")
	d.await(verifyBackup + " | grep 'up to revision 3'")
}

func anUpgradeRestartsOnlyARunningMember(d debian, manager packageManager) {
	settings, pid := d.must("cat /etc/default/etcd"), d.must(servicePID)
	d.must(manager.upgrade)
	d.mustPrint("active enabled", serviceState)
	d.must("test ! -e /proc/" + pid)
	d.mustPrint(settings, "cat /etc/default/etcd")
	d.mustPrint("hello", readGreeting)
	d.must(`journalctl --sync; ! journalctl -u etcd | grep -E 'start-up cache is not used|"level":"error"|Failed with result'`)

	if manager == apt { // rpm only warns of a failed script
		d.mustMention("has failed to restart", "echo ETCD_HEARTBEAT_INTERVAL=0 >>/etc/default/etcd; ! "+manager.reinstall)
		d.mustPrint("hello", "sed -i '$d' /etc/default/etcd; dpkg --configure -a >/dev/null; "+readGreeting)
	}

	d.must("systemctl stop etcd; " + manager.reinstall)
	d.mustPrint("inactive enabled", serviceState)
	d.must("systemctl start etcd")
}

func theDataOutlivesThePackage(d debian, manager packageManager) {
	pid := d.must(servicePID)
	d.must(manager.remove)
	d.must("test ! -e /proc/" + pid + "; test ! -e /opt/kvorum; test ! -h /usr/bin/etcd")
	d.must(manager.install)
	d.mustPrint("inactive disabled", serviceState)
	d.must(manager.restoreSettings)
	d.mustPrint("hello", "systemctl start etcd; "+readGreeting)

	const checksums = "find /var/lib/etcd /etc/etcd /mnt/backup -type f -user etcd -exec cksum {} + | sort"
	before := d.must("systemctl stop etcd; " + checksums)
	d.must(manager.purge + "; test ! -e /etc/default/etcd")
	d.mustPrint(before, checksums)
}

func debiansEtcdIsReplacedOnlyAfterItsPurge(d debian) {
	d.must(`printf 'ETCD_%s_CLIENT_URLS=http://127.0.0.1:12379\n' LISTEN ADVERTISE >/etc/default/etcd
printf 'ETCD_%s_PEER_URLS=http://127.0.0.1:12380\n' LISTEN INITIAL_ADVERTISE >>/etc/default/etcd
echo ETCDCTL_ENDPOINTS=127.0.0.1:12379 >/root/client
apt-get -o Dpkg::Options::=--force-confold install etcd-server etcd-client`)
	d.must("etcdctl put greeting hello")
	members, pid := d.must("etcdctl member list"), d.must(servicePID)
	d.mustMention("etcd-server is not purged", "! "+apt.install)
	d.mustPrint(pid, servicePID)
	d.must("apt-get remove etcd-server")
	d.mustMention("etcd-server is not purged", "! "+apt.install)
	d.must("apt-get install etcd-server etcd-client")

	d.must(commandsOf(d.t, "Replace the distribution's etcd"))
	d.mustPrint("inactive disabled", serviceState)
	d.mustPrint("hello", "systemctl start etcd; "+readGreeting)
	d.mustPrint(members, "etcdctl member list")

	d.mustMention("trying to overwrite", "! apt-get install etcd-server")
	d.must("dpkg --purge etcd-server")
	d.mustPrint("hello", "systemctl restart etcd; "+readGreeting)
}

func anUpgradeEndsWithoutAQuorum(d debian) {
	d.must("etcdctl member add absent --peer-urls=http://127.0.0.1:22380")
	d.mustMention("The member is not ready", apt.upgrade)
	d.mustPrint("activating disabled", serviceState)
}

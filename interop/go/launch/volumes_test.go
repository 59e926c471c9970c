package launch

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

const sharedGroup = 61000

// readOnlyImage mounts a squashfs, whose directories cannot be synced, with a writable volume at each of the names.
func readOnlyImage(t *testing.T, volumes ...string) string {
	harness.LongTier(t)
	harness.Needs(t, "mksquashfs")
	harness.NeedsNamespaces(t)
	dir := t.TempDir()
	t.Cleanup(func() { _ = exec.Command("umount", "--recursive", "--lazy", dir+"/root").Run() })
	sh(t, `cd "$1"; shift; mkdir root tree; (cd tree; mkdir "$@"); cp -r tree volumes
mksquashfs tree image; mount -t squashfs -o loop,ro image root
for name; do mount --bind "volumes/$name" "root/$name"; done`, append([]string{dir}, volumes...)...)
	return dir + "/root"
}

func TestEveryDirectoryMayBeAVolumeBelowAReadOnlyImage(t *testing.T) {
	if harness.SubjectIsReal() {
		t.Skip("etcd cannot create its WAL in a mount point")
	}
	root := readOnlyImage(t, "data", "wal", "logs", "backup", "files", "new-data", "new-wal")
	m := harness.NewMember(t, "ours", harness.Subject(), "--wal-dir="+root+"/wal", "--auto-tls", "--peer-auto-tls",
		"--log-outputs=stderr,"+root+"/logs/etcd.log", "--audit-log-path="+root+"/logs/audit.log",
		"--backup-url=file://"+root+"/backup")
	m.Dir = root + "/data"
	m.Start(t)
	mustAnswer(t, m)
	m.Kill()
	m.Start(t)
	sh(t, `"$1" --endpoints="$2" --command-timeout=1m defrag; "$1" --endpoints="$2" snapshot save "$3/files/saved"`,
		harness.SubjectTool("etcdctl"), m.Endpoint(), root)
	etcdutl := harness.SubjectTool("etcdutl")
	awaitInBackup(t, etcdutl, root+"/backup", root+"/files/exported", 2)
	m.Terminate(t)

	sh(t, `"$1" defrag --data-dir="$2/data"
"$1" snapshot restore "$2/files/saved" --data-dir="$2/new-data" --wal-dir="$2/new-wal"`, etcdutl, root)
	m.Dir, m.Flags = root+"/new-data", []string{"--wal-dir=" + root + "/new-wal"}
	m.Start(t)
	mustAnswer(t, m)
}

func awaitInBackup(t *testing.T, etcdutl, store, exported string, revision int) {
	t.Helper()
	harness.Await(t, "the backup has the revision", func() error {
		o := harness.Run(patience, "", nil, etcdutl, "backup", "export", fmt.Sprint("--revision=", revision), "file://"+store, exported)
		if o.Status != 0 {
			return fmt.Errorf("%+v", o)
		}
		return nil
	})
}

// groupVolume returns a directory as Kubernetes prepares it for an fsGroup, and a function that wraps a program
// under test, so that it runs as a user with that supplementary group.
func groupVolume(t *testing.T) (volume string, as func(user int, program string) string) {
	harness.LongTier(t)
	harness.Needs(t, "setpriv")
	harness.NeedsNamespaces(t)
	bin := harness.ReleaseBin()
	if !harness.SubjectIsReal() {
		home := openDir(t)
		sh(t, `cp -a "$1/../." "$2"; chmod -R a+rX "$2"`, bin, home)
		bin = home + "/bin"
	}
	volume = openDir(t)
	applyFsGroup(t, volume)
	return volume, func(user int, program string) string {
		path := filepath.Join(t.TempDir(), program)
		harness.Must(t, os.WriteFile(path, fmt.Appendf(nil, `#!/bin/sh
cd / && umask 022 && exec setpriv --reuid=%d --regid=%[1]d --groups=%d '%s/%s' "$@"
`, user, sharedGroup, bin, program), 0o755))
		return path
	}
}

func applyFsGroup(t *testing.T, directory string) {
	sh(t, `chgrp -R "$2" "$1"; chmod -R g+rwX "$1"; find "$1" -type d -exec chmod g+s {} +`, directory, fmt.Sprint(sharedGroup))
}

// The kubelet opens the member's own volume to the group at each mount. Nothing does so for the backup's volume.
func TestAnotherUserOfTheGroupContinuesTheDataTheLogsAndTheBackup(t *testing.T) {
	volume, as := groupVolume(t)
	store := openDir(t)
	applyFsGroup(t, store)
	m := harness.NewMember(t, "ours", "", "--auto-tls", "--peer-auto-tls", "--log-outputs=stderr,"+volume+"/etcd.log")
	m.Dir = volume + "/data"
	if !harness.SubjectIsReal() {
		m.Flags = append(m.Flags, "--backup-url=file://"+store+"/cluster", "--audit-log-path="+volume+"/audit.log", "--self-heal")
	}
	for i, user := range []int{61001, 61002} {
		applyFsGroup(t, volume)
		m.Binary = as(user, "etcd")
		m.Start(t)
		mustAnswer(t, m)
		sh(t, `"$1" --endpoints="$2" --command-timeout=1m defrag`, harness.Tool("etcdctl"), m.Endpoint())
		if !harness.SubjectIsReal() {
			awaitInBackup(t, as(61003, "etcdutl"), store+"/cluster", fmt.Sprint(volume, "/exported", i), 2+i)
		}
		m.Kill()
	}
	applyFsGroup(t, volume)
	sh(t, `"$1" defrag --data-dir="$2"`, as(61001, "etcdutl"), m.Dir)
	if open := sh(t, `find "$1" -mindepth 1 -perm /007`, store); open != "" {
		t.Errorf("open to other users:\n%s", open)
	}
}

func TestALogWithRotationGetsItsDirectoryOnAnEmptyVolume(t *testing.T) {
	log := t.TempDir() + "/logs/etcd/etcd.log"
	harness.StartSubject(t, "--enable-log-rotation", "--log-outputs=stderr,"+log)
	_, err := os.Stat(log)
	harness.Must(t, err)
}

func TestAnotherUserOfTheGroupRotatesTheLog(t *testing.T) {
	volume, as := groupVolume(t)
	sh(t, `cd "$1"; head -c 1048576 /dev/zero >etcd.log; touch etcd-2020-01-01T00-00-00.000.log; chown 61001 ./*`, volume)
	applyFsGroup(t, volume)
	m := harness.NewMember(t, "ours", as(61002, "etcd"), "--log-outputs="+volume+"/etcd.log",
		"--enable-log-rotation", `--log-rotation-config-json={"maxsize":1,"maxbackups":1}`)
	m.Dir = volume + "/data"
	m.Launch(t)
	harness.Await(t, "the oldest log is removed", func() error {
		if names := sh(t, `ls "$1"`, volume); strings.Contains(names, "2020") {
			return fmt.Errorf("%s", names)
		}
		return nil
	})
}

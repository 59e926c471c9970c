package platforms

import (
	"context"
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// patience is enough for a JVM under qemu.
const patience = 5 * time.Minute

// How often a server warns at its start that the platform is for development.
const (
	forProduction  = 0
	forDevelopment = 1
)

// installation is an unpacked archive. Its programs get paths that are relative
// to the working directory, because those are the same on every system.
type installation struct {
	t       *testing.T
	command func(program string) []string
	killAll func() // for servers that are not the launcher's process, or nil
	members []*member
}

type member struct {
	name                 string
	clientPort, peerPort int
	process              *harness.Process
}

func (m *member) clientURL() string { return fmt.Sprintf("http://127.0.0.1:%d", m.clientPort) }
func (m *member) peerURL() string   { return fmt.Sprintf("http://127.0.0.1:%d", m.peerPort) }

func (i *installation) mustPrint(text, program string, words ...string) {
	i.t.Helper()
	if out := harness.MustRun(i.t, append(i.command(program), words...)...); !strings.Contains(out, text) {
		i.t.Fatalf("%s %v prints %q, without %q", program, words, out, text)
	}
}

func (i *installation) mustRefuse(reason, program string, words ...string) {
	i.t.Helper()
	o := harness.Run(patience, "", nil, append(i.command(program), words...)...)
	if o.Status <= 0 || !strings.Contains(o.Stderr, reason) {
		i.t.Fatalf("%s %v: status %d, without %q:\n%s", program, words, o.Status, reason, o.Stderr)
	}
}

// plan kills all members, and describes a new cluster.
func (i *installation) plan(names ...string) {
	i.kill()
	i.members = nil
	for _, name := range names {
		i.members = append(i.members, &member{name, harness.ReservePort(i.t), harness.ReservePort(i.t), nil})
	}
}

// clusterFlags are for both etcd and "etcdutl snapshot restore".
func (i *installation) clusterFlags(m *member, dataDir string) []string {
	var cluster []string
	for _, each := range i.members {
		cluster = append(cluster, each.name+"="+each.peerURL())
	}
	return []string{"--name=" + m.name, "--data-dir=" + dataDir, "--initial-advertise-peer-urls=" + m.peerURL(),
		"--initial-cluster=" + strings.Join(cluster, ",")}
}

func (i *installation) serverFlags(m *member, dataDir string) []string {
	return append(i.clusterFlags(m, dataDir), "--listen-peer-urls="+m.peerURL(),
		"--listen-client-urls="+m.clientURL(), "--advertise-client-urls="+m.clientURL())
}

func (i *installation) launch(m *member, dataDir string, flags ...string) {
	words := append(append(i.command("etcd"), i.serverFlags(m, dataDir)...), flags...)
	m.process = harness.Launch(i.t, words, nil, m.name+".log")
}

func (i *installation) awaitLog(m *member, text string) {
	i.t.Helper()
	if err := m.process.AwaitLog(text, patience); err != nil {
		i.t.Fatalf("%s: %v\n%s", m.name, err, m.process.Output())
	}
}

func (i *installation) start(m *member, dataDir string, flags ...string) {
	i.t.Helper()
	i.launch(m, dataDir, flags...)
	i.awaitLog(m, "ready to serve client requests")
}

func (i *installation) kill() {
	if i.killAll != nil {
		i.killAll()
	}
	for _, m := range i.members {
		if m.process != nil {
			m.process.Signal(syscall.SIGKILL)
			m.process.AwaitExit(patience)
		}
	}
}

func (i *installation) etcdctl(m *member, wanted string, words ...string) {
	i.t.Helper()
	flags := []string{"--endpoints=" + m.clientURL(), "--dial-timeout=2m", "--command-timeout=2m"}
	i.mustPrint(wanted, "etcdctl", append(flags, words...)...)
}

// check shows that the archive serves a put, survives a kill, and saves and
// restores a snapshot. The restored member keeps running.
func (i *installation) check(warnings int) {
	i.plan("single")
	m := i.members[0]
	i.start(m, "data")
	if log := m.process.Output(); strings.Count(log, "for development only") != warnings {
		i.t.Errorf("the log has not %d warnings of the platform:\n%s", warnings, log)
	}
	i.etcdctl(m, "OK", "put", "greeting", "hello, world")

	i.kill()
	if strings.Contains(m.process.Output(), "shutting down") {
		i.t.Error("the member has stopped in order, and was not killed")
	}
	i.start(m, "data")
	i.etcdctl(m, "greeting\nhello, world\n", "get", "greeting")
	i.etcdctl(m, "Snapshot saved", "snapshot", "save", "snapshot.db")
	i.etcdctl(m, "OK", "put", "greeting", "after the snapshot")

	i.kill()
	i.mustPrint("OK", "bolt", "check", "data/member/snap/db")
	i.mustPrint("", "etcdutl", append([]string{"snapshot", "restore", "snapshot.db"}, i.clusterFlags(m, "restored")...)...)
	i.start(m, "restored")
	i.etcdctl(m, "greeting\nhello, world\n", "get", "greeting")
}

// checkFilesInUse does all that locks, renames, replaces or deletes open files.
func (i *installation) checkFilesInUse(backupURL string) {
	i.mustRefuse("restored", "etcdutl", "snapshot", "restore", "snapshot.db", "--data-dir=restored")
	second := &member{"single", harness.ReservePort(i.t), harness.ReservePort(i.t), nil}
	i.launch(second, "restored")
	i.awaitLog(second, "db file is flocked by another process")
	second.process.Signal(syscall.SIGKILL)

	i.plan("a", "b", "c")
	a, b, late := i.members[0], i.members[1], i.members[2]
	flags := []string{"--snapshot-count=10", "--snapshot-catchup-entries=1", "--max-wals=1", "--backup-url=" + backupURL}
	i.launch(b, "b", flags...)
	i.start(a, "a", flags...)
	client := (&harness.Member{ClientPort: a.clientPort}).Client(i.t)
	for n := range 80 { // more than a segment of the WAL
		harness.Await(i.t, "a put", func() error {
			ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
			defer cancel()
			_, err := client.Put(ctx, fmt.Sprint("large", n%4), strings.Repeat("x", 1<<20))
			return err
		})
	}
	if segments, _ := filepath.Glob("a/member/wal/0000000000000001-*.wal"); len(segments) != 1 {
		i.t.Errorf("the second segment of the WAL: %v", segments)
	}
	i.etcdctl(a, "OK", "put", "last", "written")
	i.start(late, "c", flags...)
	i.etcdctl(late, "last\nwritten\n", "get", "last")
	i.awaitLog(late, "applied snapshot")
	for range 2 {
		i.etcdctl(late, "Finished defragmenting", "defrag")
	}
	harness.Await(i.t, "the backup has the last key", func() error {
		words := append(i.command("etcdctl"), "--endpoints="+a.clientURL(), "history", "last", "--backup-url="+backupURL)
		if o := harness.Run(patience, "", nil, words...); !strings.Contains(o.Stdout, "written") {
			return fmt.Errorf("%s%s", o.Stdout, o.Stderr)
		}
		return nil
	})

	i.kill()
	i.mustPrint("", "etcdutl", "defrag", "--data-dir=c")
	i.mustPrint("", "etcdutl", "backup", "restore", backupURL, "--data-dir=from-backup")
	i.launch(b, "b", flags...)
	i.start(late, "c", flags...)
	i.etcdctl(late, "last\nwritten\n", "get", "last")
	i.kill()
}

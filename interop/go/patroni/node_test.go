package patroni

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

const (
	patience = 60 * time.Second

	// nobody runs the nodes, for PostgreSQL refuses root.
	nobody = 65534
)

// A failover waits for the ttl: 20 s is the least that Patroni supports, and must
// hold loop_wait and twice retry_timeout.
const configuration = `
scope: pair
name: %[1]s
etcd3: {hosts: "%[2]s"}
restapi: {listen: "127.0.0.1:%[3]d", connect_address: "127.0.0.1:%[3]d"}
watchdog: {mode: "off"}
bootstrap:
  dcs: {ttl: 20, loop_wait: 1, retry_timeout: 9, postgresql: {use_pg_rewind: true}}
  initdb: [no-sync, auth: trust]
postgresql:
  listen: 127.0.0.1:%[4]d
  connect_address: 127.0.0.1:%[4]d
  bin_dir: %[5]s
  data_dir: %[6]s/data
  pgpass: %[6]s/pgpass
  authentication: {superuser: {username: postgres}, replication: {username: replicator}}
  basebackup: [no-sync, checkpoint: fast]
  parameters: {fsync: "off", shared_buffers: 16MB, dynamic_shared_memory_type: sysv, unix_socket_directories: ""}
`

// node is a Patroni with its PostgreSQL.
type node struct {
	name    string
	file    string // its configuration
	port    int    // of PostgreSQL
	process *harness.Process
}

// postgres is the path of a program of PostgreSQL, which Debian keeps off the PATH.
func postgres(program string) string {
	servers, _ := filepath.Glob("/usr/lib/postgresql/*/bin/postgres")
	if len(servers) == 0 {
		return filepath.Join("/usr/lib/postgresql", program)
	}
	return filepath.Join(filepath.Dir(servers[0]), program)
}

// launch starts a node in namespaces of its own: as with a machine, its
// processes and their shared memory all go at once.
func launch(t *testing.T, name string, members []*harness.Member) *node {
	t.Helper()
	dir, err := os.MkdirTemp("", "kvorum-patroni-")
	harness.Must(t, err)
	t.Cleanup(func() { harness.Await(t, "the end of "+name, func() error { return os.RemoveAll(dir) }) })
	harness.Must(t, os.Chown(dir, nobody, nobody))
	n := &node{name: name, file: filepath.Join(dir, "patroni.yml"), port: harness.ReservePort(t)}
	text := fmt.Appendf(nil, configuration, name, harness.Endpoints(members), harness.ReservePort(t), n.port, postgres(""), dir)
	harness.Must(t, os.WriteFile(n.file, text, 0o644))
	n.process = harness.Launch(t, []string{
		"unshare", "--pid", "--ipc", "--mount-proc", "--kill-child", "--wd=" + dir,
		"setpriv", fmt.Sprint("--reuid=", nobody), fmt.Sprint("--regid=", nobody), "--clear-groups", "--pdeathsig=keep",
		"patroni", n.file,
	}, []string{"PATH=/usr/bin:/bin", "HOME=" + dir}, filepath.Join(dir, "log"))
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("log of %s:\n%s", name, n.process.Output())
		}
	})
	return n
}

func (n *node) kill() { n.process.Signal(syscall.SIGKILL) }

// answers objects unless a statement succeeds, and prints what is wanted.
func (n *node) answers(statement, want string) error {
	o := harness.Run(patience, "", nil, postgres("psql"), "-XAqt", "-c", statement,
		fmt.Sprintf("postgresql://postgres@127.0.0.1:%d/postgres", n.port))
	if o.Status != 0 || strings.TrimSpace(o.Stdout) != want {
		return fmt.Errorf("%s at %s: status %d, %q instead of %q\n%s", statement, n.name, o.Status, o.Stdout, want, o.Stderr)
	}
	return nil
}

// takeOver makes the node the primary, as an operator does. Patroni may decline
// while it has not heard from both nodes, and is asked again.
func (n *node) takeOver(t *testing.T) {
	t.Helper()
	harness.Await(t, "the switchover to "+n.name, func() error {
		o := harness.Run(patience, "", nil, "patronictl", "-c", n.file, "switchover", "--candidate", n.name, "--force")
		if err := n.answers("select pg_is_in_recovery()", "f"); err != nil {
			return fmt.Errorf("%w%s%s", err, o.Stdout, o.Stderr)
		}
		return nil
	})
}

// write waits until the node takes a row, as only a primary does.
func (n *node) write(t *testing.T, row int) {
	t.Helper()
	statement := fmt.Sprintf("create table if not exists t (n int unique); insert into t values (%d) on conflict do nothing", row)
	harness.Await(t, n.name+" to lead", func() error { return n.answers(statement, "") })
}

// awaitRows waits until the node has so many rows.
func (n *node) awaitRows(t *testing.T, rows int) {
	t.Helper()
	harness.Await(t, "the rows at "+n.name, func() error { return n.answers("select count(*) from t", fmt.Sprint(rows)) })
}

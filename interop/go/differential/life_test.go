package differential

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

// secret is every value and password of a life.
const secret = "for-nobodys-eyes"

// stepTimeout only ends a life that hangs.
const stepTimeout = 2 * time.Minute

// life is what an operator does to a member from its first start to its last
// stop. Each step waits for the lines that it must bring about, and for no
// others: what else a server logs depends on its timing.
type life struct {
	t             *testing.T
	ctx           context.Context
	first, second *harness.Member
	client        *clientv3.Client
	id            uint64             // of the first
	lines         map[string]logLine // by their messages
}

func runLife(t *testing.T, name, binary string) *life {
	ctx, cancel := context.WithTimeout(t.Context(), 3*stepTimeout)
	defer cancel()
	l := &life{t: t, ctx: ctx, lines: map[string]logLine{}}
	l.first, l.second = reachable(t, name, binary), reachable(t, name+"-second", binary)
	l.start()
	l.write()
	l.maintain()
	l.alarm()
	l.watch()
	l.shrink(l.grow())
	l.stop()
	l.restart()
	l.stop()
	return l
}

func peerURL(port int) string { return fmt.Sprintf("http://127.0.0.1:%d", port) }

// reachable prepares a member that advertises where it really listens.
func reachable(t *testing.T, name, binary string) *harness.Member {
	m := harness.NewMember(t, name, binary)
	m.Flags = []string{
		"--advertise-client-urls=http://" + m.Endpoint(), "--initial-advertise-peer-urls=" + peerURL(m.PeerPort),
		"--initial-cluster=m0=" + peerURL(m.PeerPort), "--election-timeout=3000", "--unsafe-no-fsync",
		"--snapshot-count=50", "--snapshot-catchup-entries=10", "--bootstrap-defrag-threshold-megabytes=100",
		"--host-whitelist=127.0.0.1", "--watch-progress-notify-interval=100ms",
	}
	return m
}

func (l *life) start() {
	l.first.Start(l.t)
	l.client = l.first.Client(l.t)
	l.logs(l.first, "configuring peer listeners", "configuring client listeners", "starting an etcd server",
		"opened backend db", "Skipping defragmentation", "starting local member", "kvstore restored",
		"bootstrap successfully", "enabled backend quota with default value", "starting etcd server",
		"started as single-node; fast-forwarding election ticks",
		"started to purge file", "added member", "now serving peer/client/metrics", "serving peer traffic",
		"published local member to cluster through raft", "setting up initial cluster version using v3 API",
		"set initial cluster version", "cluster version is updated", "ready to serve client requests",
		"serving client traffic insecurely; this is strongly discouraged!")
	status, err := l.client.Status(l.ctx, l.first.Endpoint())
	l.must(err)
	l.id = status.Header.MemberId
	l.must(l.first.Process().AwaitLog(fmt.Sprintf("raft.node: %x elected leader %[1]x at term ", l.id), stepTimeout))
}

// write continues until the start of the log is compacted, so that a joining member needs a snapshot.
func (l *life) write() {
	for range 350 {
		l.must(errorOf(l.client.Put(l.ctx, "key", secret)))
	}
	l.logs(l.first, "triggering snapshot", "saved snapshot to disk")
	l.refused(rpctypes.ErrLeaseNotFound, errorOf(l.client.Put(l.ctx, "key", secret, clientv3.WithLease(7))))
	l.must(errorOf(l.client.UserAdd(l.ctx, "alice", secret)))
	l.refused(rpctypes.ErrUserAlreadyExist, errorOf(l.client.UserAdd(l.ctx, "alice", secret)))
	l.logs(l.first, "failed to apply request", "added a user")
}

func (l *life) maintain() {
	l.must(errorOf(l.client.Compact(l.ctx, 100, clientv3.WithCompactPhysical())))
	l.logs(l.first, "compact tree index", "finished scheduled compaction", "storing new hash")
	l.must(errorOf(l.client.Defragment(l.ctx, l.first.Endpoint())))
	l.logs(l.first, "starting defragment", "defragmenting", "finished defragmenting directory", "finished defragment")
	backup, err := l.client.SnapshotWithVersion(l.ctx)
	l.must(err)
	defer backup.Snapshot.Close()
	l.must(errorOf(io.Copy(io.Discard, backup.Snapshot)))
	l.logs(l.first, "sending database snapshot to client", "sending database sha256 checksum to client",
		"successfully sent database snapshot to client")
}

func (l *life) alarm() {
	raise := &pb.AlarmRequest{Action: pb.AlarmRequest_ACTIVATE, MemberID: l.id, Alarm: pb.AlarmType_NOSPACE}
	l.must(errorOf(pb.NewMaintenanceClient(l.client.ActiveConnection()).Alarm(l.ctx, raise)))
	l.ask(http.MethodGet, "127.0.0.1", "/health")
	l.ask(http.MethodPost, "127.0.0.1", "/readyz")
	l.ask(http.MethodGet, "stranger.invalid", "/health")
	l.logs(l.first, "serving /health false due to an alarm", "/health error", "Health request error",
		"rejecting HTTP request to prevent DNS rebinding attacks")
	l.must(errorOf(l.client.AlarmDisarm(l.ctx, &clientv3.AlarmMember{})))
}

// watch leaves nothing in the log, but times that no count of requests can be compared with.
func (l *life) watch() {
	ctx, cancel := context.WithCancel(l.ctx)
	defer cancel()
	<-l.client.Watch(ctx, "key", clientv3.WithProgressNotify())
	l.must(errorOf(l.client.Put(l.ctx, "key", secret)))
	for _, what := range []string{
		"control_stream_duration", "progress_duration", "watch_stream_duration", "watch_stream_duration_per_event",
	} {
		l.counts(l.first, "etcd_debugging_server_watch_send_loop_"+what+"_seconds_count")
	}
}

func (l *life) grow() (id uint64) {
	urls := []string{peerURL(l.second.PeerPort)}
	added, err := l.client.MemberAddAsLearner(l.ctx, urls)
	l.must(err)
	id = added.Member.ID
	l.must(errorOf(l.client.Put(l.ctx, "key", secret))) // behind it, raft knows of the learner for certain
	l.refused(rpctypes.ErrMemberLearnerNotReady, errorOf(l.client.MemberPromote(l.ctx, id)))
	l.logs(l.first, "applied a configuration change through raft", "rejecting promote learner: learner is not ready")

	l.second.Flags = append(l.second.Flags, "--name=m1", "--initial-cluster-state=existing",
		"--initial-cluster=m0="+peerURL(l.first.PeerPort)+",m1="+urls[0])
	l.second.Start(l.t)
	l.logs(l.first, "started remote peer", "peer became active", "sending merged snapshot", "sending database snapshot")
	l.logs(l.second, "receiving database snapshot", "received and saved database snapshot", "applying snapshot",
		"applySnapshot: opened snapshot backend", "applied snapshot")
	l.counts(l.second, "etcd_snap_db_fsync_duration_seconds_count")

	l.insist(func() error { return errorOf(l.client.MemberPromote(l.ctx, id)) }, rpctypes.ErrMemberNotLearner)
	l.logs(l.first, "promote member")
	return id
}

func (l *life) shrink(id uint64) {
	moved := []string{peerURL(l.second.PeerPort)}
	l.insist(func() error { return errorOf(l.client.MemberUpdate(l.ctx, id, moved)) })
	l.insist(func() error { return errorOf(l.client.MemberRemove(l.ctx, id)) }, rpctypes.ErrMemberNotFound)
	l.logs(l.first, "updated member", "removed member")
	l.second.Kill()
	l.insist(func() error { return errorOf(l.client.Put(l.ctx, "key", secret)) }) // the first member now leads
	l.refused(rpctypes.ErrMemberNotEnoughStarted, errorOf(l.client.MemberRemove(l.ctx, l.id)))
	l.logs(l.first, "rejecting member remove request; not enough healthy members")
}

func (l *life) restart() {
	l.first.Flags = append(l.first.Flags, "--auto-compaction-retention=1s", "--warning-apply-duration=1ns")
	l.first.Start(l.t)
	l.logs(l.first, "server has already been initialized", "restarting local member",
		"recovered/added member from store", "set cluster version from store", "apply request took too long",
		"starting auto periodic compaction", "completed auto periodic compaction")
}

func (l *life) stop() {
	l.first.Terminate(l.t)
	l.logs(l.first, "received signal; shutting down", "closing etcd server")
}

// logs waits until the member's current process has logged each message, and keeps the lines.
func (l *life) logs(m *harness.Member, messages ...string) {
	l.t.Helper()
	for _, message := range messages {
		l.insist(func() error {
			if l.lines[message] = firstLine(m.Process().Output(), message); l.lines[message] == nil {
				return fmt.Errorf("%q is not logged", message)
			}
			return nil
		})
	}
}

// counts waits until a series of the member's metrics has left 0.
func (l *life) counts(m *harness.Member, series string) {
	l.t.Helper()
	l.insist(func() error {
		if scrape(l.t, m).values[series] == 0 {
			return fmt.Errorf("%s stays at 0", series)
		}
		return nil
	})
}

// ask sends the first member a request that calls it by the name of host.
func (l *life) ask(method, host, path string) {
	l.t.Helper()
	request, err := http.NewRequestWithContext(l.ctx, method, "http://"+l.first.Endpoint()+path, nil)
	l.must(err)
	request.Host = host
	answer, err := http.DefaultClient.Do(request)
	l.must(err)
	answer.Body.Close()
}

// insist tries until it works, or fails in a way that says that an earlier try has worked.
func (l *life) insist(try func() error, doneBefore ...error) {
	l.t.Helper()
	again, late := time.Tick(100*time.Millisecond), time.After(stepTimeout)
	for err := try(); err != nil && !slices.Contains(doneBefore, err); err = try() {
		select {
		case <-again:
		case <-late:
			l.must(err)
		}
	}
}

func (l *life) must(err error) {
	l.t.Helper()
	if err != nil {
		l.t.Fatalf("%s: %v", l.first.Name, err)
	}
}

func (l *life) refused(want, got error) {
	l.t.Helper()
	if !errors.Is(got, want) {
		l.t.Fatalf("%s: %v, not %v", l.first.Name, got, want)
	}
}

func errorOf[T any](_ T, err error) error { return err }

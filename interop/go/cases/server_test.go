package cases

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

const patience = time.Minute

// The static pod of kubeadm 1.33 has two flags that etcd 3.7 has dropped.
func TestTheOldFlagsOfKubeadmWorkWithAWarning(t *testing.T) {
	t.Parallel()
	if harness.SubjectIsReal() {
		t.Skip("etcd 3.7 refuses these flags")
	}
	old := []string{"--experimental-initial-corrupt-check=true", "--experimental-watch-progress-notify-interval=100ms"}
	m := harness.StartSubject(t, append(old, "--snapshot-count=10000")...)

	select {
	case response := <-m.Client(t).Watch(t.Context(), "quiet", clientv3.WithProgressNotify()):
		if !response.IsProgressNotify() {
			t.Errorf("the watch got %+v", response)
		}
	case <-time.After(patience): // the default interval is ten minutes
		t.Error("no progress is notified")
	}
	var warnings string
	for line := range strings.Lines(m.Process().Output()) {
		if strings.HasPrefix(line, `{"level":"warn"`) {
			warnings += line
		}
	}
	for _, flag := range old {
		if name, _, _ := strings.Cut(flag, "="); !strings.Contains(warnings, name) {
			t.Errorf("no warning names %s:\n%s", name, warnings)
		}
	}
}

// Operators send SIGUSR1 to ask for a dump, and so does logrotate after a rotation.
func TestTheServerIgnoresTheSignalsThatEtcdIgnores(t *testing.T) {
	t.Parallel()
	m := harness.StartSubject(t)

	for _, signal := range []syscall.Signal{syscall.SIGUSR1, syscall.SIGUSR2, syscall.SIGALRM, syscall.SIGPWR} {
		m.Process().Signal(signal)
	}

	harness.MustRun(t, harness.Etcdctl(m.Endpoint(), "put", "k", "v")...)
	m.Terminate(t)
	if status := m.Process().Status(); status != 128+int(syscall.SIGTERM) {
		t.Errorf("status %d", status)
	}
}

// etcdctl shows a member without a name as unstarted. In many containers, the name of the host does not resolve.
func TestAProxyIsListedAsStartedUnderTheNameOfItsHost(t *testing.T) {
	t.Parallel()
	program, address := harness.NewHosts(t).Wrap(t, harness.Subject()), harness.ReserveAddress(t)
	m, dir := harness.StartReference(t), t.TempDir()
	host, err := os.Hostname()
	harness.Must(t, err)

	harness.Launch(t, []string{
		program, "grpc-proxy", "start", "--endpoints=" + m.Endpoint(), "--listen-addr=" + address, "--data-dir=" + dir,
		"--advertise-client-url=" + address, "--resolver-prefix=proxies", "--resolver-ttl=30",
	}, nil, filepath.Join(dir, "log"))

	harness.Await(t, "the proxy in its own list", func() error {
		o := harness.Run(patience, "", nil, harness.Etcdctl(address, "member", "list")...)
		if !strings.Contains(o.Stdout, ", started, "+host+", , "+address) {
			return errors.New(o.Stdout + o.Stderr)
		}
		return nil
	})
}

// gRPC's server in Go lets its receive window grow, and needs one round trip. Opening the window for each announced
// message needs two.
func TestALargePutTakesAtMostTwoRoundTrips(t *testing.T) {
	harness.LongTier(t)
	const roundTrip = 200 * time.Millisecond
	m := harness.NewMember(t, "ours", harness.Subject())
	m.Env = append(os.Environ(), "KVORUM_MEMORY=512m")
	m.Start(t)
	fastestPut := func(client *clientv3.Client) time.Duration {
		fastest := patience
		for range 12 {
			begun := time.Now()
			_, err := client.Put(t.Context(), "large", strings.Repeat("x", 1_000_000))
			harness.Must(t, err)
			fastest = min(fastest, time.Since(begun))
		}
		return fastest
	}

	fromAfar := &harness.Member{ClientPort: harness.StartRelay(t, m.ClientPort, roundTrip)}
	near, far := fastestPut(m.Client(t)), fastestPut(fromAfar.Client(t))

	if trips := float64(far-near) / float64(roundTrip); trips > 2.6 {
		t.Errorf("the fastest put took %.1f round trips", trips)
	}
}

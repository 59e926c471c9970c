package datadir

import (
	"context"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// TestTheWayBackToEtcd36 goes it twice, stopped and killed as soon as the
// server says that it may be.
func TestTheWayBackToEtcd36(t *testing.T) {
	harness.LongTier(t)
	older := harness.Tool("etcd-3.6")
	m := harness.NewMember(t, "ours", harness.Subject())
	ctl := func(arguments ...string) string {
		t.Helper()
		return harness.MustRun(t, harness.Etcdctl(m.Endpoint(), arguments...)...)
	}
	stops := []func(){func() { m.Terminate(t) }}
	if !harness.SubjectIsReal() { // which says so a moment before its file is
		stops = append(stops, m.Kill)
	}
	for _, stop := range stops {
		m.Binary = harness.Subject()
		m.Start(t)
		ctl("downgrade", "cancel") // of the round before, where it is pending still
		awaitStorage(t, m, "3.7.0")
		ctl("put", "k", "ours")
		ctl("downgrade", "enable", "3.6")
		if err := m.Process().AwaitLog("The server is ready to downgrade", patience); err != nil {
			t.Fatal(err)
		}
		stop()
		m.Binary = older
		m.Start(t)
		if got := ctl("get", "k", "--print-value-only"); strings.TrimSpace(got) != "ours" {
			t.Fatalf("3.6 reads %q", got)
		}
		ctl("put", "k", "older")
		m.Terminate(t)
		m.Binary = harness.Subject()
		m.Start(t)
		if got := ctl("get", "k", "--print-value-only"); strings.TrimSpace(got) != "older" {
			t.Fatalf("we read %q", got)
		}
		m.Terminate(t)
	}
}

func awaitStorage(t *testing.T, m *harness.Member, version string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	for {
		status, err := m.Client(t).Status(ctx, m.Endpoint())
		if err != nil {
			t.Fatal(err)
		}
		if status.StorageVersion == version {
			return
		}
		time.Sleep(50 * time.Millisecond)
	}
}

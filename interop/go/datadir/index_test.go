package datadir

import (
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"kvorum.dev/interop/harness"
)

// fillForIndexFile makes enough changes for Kvorum to write its index file.
// They go to few keys, so that the store is quick to read after a compaction.
func fillForIndexFile(t *testing.T, m *harness.Member) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	client := m.Client(t)
	puts := make([]clientv3.Op, 1000)
	for i := range puts {
		puts[i] = clientv3.OpPut(fmt.Sprintf("filler/%d", i), "")
	}
	for range 100 {
		if _, err := client.Txn(ctx).Then(puts...).Commit(); err != nil {
			t.Fatal(err)
		}
	}
	if err := m.Process().AwaitLog("saved key index", patience); err != nil {
		t.Fatal(err)
	}
}

var indexSource = regexp.MustCompile(`"restored key index".*"source":"([a-z-]+)"`)

// restartWithIndexFrom requires that the next server shows what the last one
// showed. A server without a source must not mention the index file.
func restartWithIndexFrom(t *testing.T, m *harness.Member, stop func(), binary, wantSource string) {
	t.Helper()
	before := takePicture(t, m, 0)
	stop()
	m.Binary, m.LogPath = binary, filepath.Join(t.TempDir(), "log")
	m.Start(t)
	before.mustEqual(t, takePicture(t, m, 0), "after a restart as "+binary)
	log, source := m.Process().Output(), ""
	if match := indexSource.FindStringSubmatch(log); match != nil {
		source = match[1]
	}
	if source != wantSource {
		t.Fatalf("%s took its index from %q, want %q", binary, source, wantSource)
	}
	if wantSource == "" && strings.Contains(log, "key-index") {
		t.Errorf("%s mentions the index file:\n%s", binary, log)
	}
}

func TestTheIndexFileSurvivesRunsOfEtcd(t *testing.T) {
	if harness.SubjectIsReal() {
		t.Skip("needs Kvorum as the server under test: etcd has no index file")
	}
	random := rand.New(rand.NewPCG(uint64(harness.Seed(t)), 13))
	m := harness.NewMember(t, "ours", harness.Subject(), "--max-txn-ops=1000")
	terminate := func() { m.Terminate(t) }
	ctl := func(arguments ...string) { harness.MustRun(t, harness.Etcdctl(m.Endpoint(), arguments...)...) }

	m.Start(t)
	m.AwaitStorageVersion(t)
	load(t, m, random, 4, 50, 0)
	fillForIndexFile(t, m)
	load(t, m, random, 6, 50, 0)
	restartWithIndexFrom(t, m, terminate, harness.Subject(), "stamped-file")

	ctl("downgrade", "enable", "3.6")
	if err := m.Process().AwaitLog("The server is ready to downgrade", patience); err != nil {
		t.Fatal(err)
	}
	restartWithIndexFrom(t, m, terminate, harness.Tool("etcd-3.6"), "")
	load(t, m, random, 8, 50, 0)
	restartWithIndexFrom(t, m, terminate, harness.Reference(), "")
	ctl("del", "--prefix", "filler/1")
	load(t, m, random, 1, 150, 0) // ends with a compaction above the revision of the index file
	ctl("defrag")
	restartWithIndexFrom(t, m, terminate, harness.Subject(), "verified-file")

	// The file of this directory is of no use to a member with other keys.
	file, err := os.ReadFile(filepath.Join(m.Dir, "member", "key-index"))
	if err != nil {
		t.Fatal(err)
	}
	m.Kill()
	m = harness.StartSubject(t)
	load(t, m, random, 10, 50, 0)
	restartWithIndexFrom(t, m, func() {
		m.Kill()
		if err := os.WriteFile(filepath.Join(m.Dir, "member", "key-index"), file, 0o600); err != nil {
			t.Fatal(err)
		}
	}, harness.Subject(), "rejected-file")
}

func TestTheIndexFilePassesBetweenThisVersionAndTheLastRelease(t *testing.T) {
	harness.LongTier(t)
	if harness.SubjectIsReal() {
		t.Skip("needs Kvorum as the server under test: etcd has no index file")
	}
	programs := os.Getenv("KVORUM_RELEASE")
	if programs == "" {
		built := harness.Run(20*time.Minute, "", nil, harness.Root()+"/interop/build-release")
		programs = strings.TrimSpace(harness.Succeeded(t, built))
	}
	release := filepath.Join(programs, "etcd")
	m := harness.NewMember(t, "ours", release, "--max-txn-ops=1000")
	m.Start(t)
	m.AwaitStorageVersion(t)
	fillForIndexFile(t, m)
	terminate := func() { m.Terminate(t) }
	for i, next := range []struct {
		stop           func()
		binary, source string
	}{
		{terminate, harness.Subject(), "stamped-file"},
		{m.Kill, release, "verified-file"},
		{m.Kill, harness.Subject(), "verified-file"},
	} {
		harness.MustRun(t, harness.Etcdctl(m.Endpoint(), "put", fmt.Sprint("key", i), "v")...)
		restartWithIndexFrom(t, m, next.stop, next.binary, next.source)
	}
}

package datadir

import (
	"context"
	"os"
	"path/filepath"
	"testing"

	"kvorum.dev/interop/harness"
)

// mustGrow puts a key into a member and finds those of all lives before.
func mustGrow(t *testing.T, m *harness.Member, life int64) {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	put, err := m.Client(t).Put(ctx, "key", "value")
	if err != nil {
		t.Fatal(err)
	}
	if put.Header.Revision != life+1 {
		t.Errorf("%s finds revision %d instead of %d: it is in another directory", m.Name, put.Header.Revision-1, life)
	}
}

// TestANameLeadsToTheSameDirectoryAsWithEtcd lets both programs live in turn
// in a directory with a name that could be misread.
func TestANameLeadsToTheSameDirectoryAsWithEtcd(t *testing.T) {
	for name, inside := range map[string]string{
		"Latin-1":                  "donn\xe9es",
		"behind a link and back":   "current/../data",
		"behind nothing and back":  "missing/../data",
		"with quotes and newlines": "a \"b'\n$HOME//",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := harness.NewMember(t, "ours", harness.Subject())
			parent := filepath.Dir(m.Dir)
			for _, err := range []error{
				os.MkdirAll(filepath.Join(parent, "releases", "7"), 0o700),
				os.Symlink("releases/7", filepath.Join(parent, "current")),
			} {
				if err != nil {
					t.Fatal(err)
				}
			}
			m.Dir = parent + "/" + inside
			for life := range int64(3) {
				if life == 1 {
					m.Name, m.Binary = "real", harness.Reference()
				} else {
					m.Name, m.Binary = "ours", harness.Subject()
				}
				m.Start(t)
				mustGrow(t, m, life+1)
				m.Terminate(t)
			}
		})
	}
}

// TestEachWaitsForTheOther starts the second program on a directory that the
// first is using: it says so, and takes over.
func TestEachWaitsForTheOther(t *testing.T) {
	for name, binaries := range map[string][]string{
		"etcd first":   {harness.Reference(), harness.Subject()},
		"Kvorum first": {harness.Subject(), harness.Reference()},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			first := harness.NewMember(t, "first", binaries[0])
			first.Start(t)
			mustGrow(t, first, 1)
			second := harness.NewMember(t, "second", binaries[1])
			second.Dir = first.Dir
			// etcd says so after ten seconds
			if err := second.Launch(t).AwaitLog("db file is flocked by another process", patience); err != nil {
				t.Fatal(err)
			}
			mustGrow(t, first, 2)
			first.Terminate(t)
			second.AwaitReady(t)
			mustGrow(t, second, 3)
			second.Terminate(t)
		})
	}
}

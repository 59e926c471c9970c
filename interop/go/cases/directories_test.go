package cases

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// origin describes the member whose data directories a folder holds. The IDs follow from the peer URL, which need not
// be served.
type origin struct{ name, peerURL string }

func TestEveryReleasedDirectoryOpensWhole(t *testing.T) {
	archives := harness.Glob(t, filepath.Join(harness.Root(), "tests/released/*/*.tar.xz"))
	openEach(t, archives, origin{"released", "http://127.0.0.1:34002"})
}

func TestEveryDirectoryOfEtcdOpensWhole(t *testing.T) {
	openEach(t, harness.Glob(t, "testdata/*.tar.xz"), origin{"old", "http://127.0.0.1:35002"})
}

// openEach also goes there and back: what the server under test leaves behind,
// the real etcd must read alike.
func openEach(t *testing.T, archives []string, from origin) {
	t.Parallel()
	harness.Needs(t, "tar", "xz")
	for _, archive := range archives {
		name := strings.TrimSuffix(filepath.Base(archive), ".tar.xz")
		t.Run(filepath.Base(filepath.Dir(archive))+"/"+name, func(t *testing.T) {
			t.Parallel()
			m := unpack(t, archive, from)
			user := ""
			if strings.HasPrefix(name, "auth-") {
				user = "--user=root:secret"
			}
			holds(t, m, archive, user)
			m.Binary = harness.Reference()
			holds(t, m, archive, user)
		})
	}
}

func unpack(t *testing.T, archive string, from origin) *harness.Member {
	t.Helper()
	m := harness.NewMember(t, "ours", harness.Subject(),
		"--name="+from.name,
		"--initial-advertise-peer-urls="+from.peerURL,
		"--initial-cluster="+from.name+"="+from.peerURL,
	)
	if err := os.MkdirAll(m.Dir, 0o700); err != nil {
		t.Fatal(err)
	}
	harness.MustRun(t, "tar", "-xJf", archive, "-C", m.Dir)
	return m
}

// holds starts the member, compares all it has with what is expected, and
// stops it.
func holds(t *testing.T, m *harness.Member, archive, user string) {
	t.Helper()
	m.Start(t)
	command := harness.Etcdctl(m.Endpoint(), "get", "", "--from-key", "-w", "json")
	if user != "" {
		command = append(command, user)
	}
	o := harness.Run(time.Minute, "", nil, command...)
	if o.Status != 0 {
		t.Fatalf("%s: %s", m.Binary, o.Stderr)
	}
	expected, err := os.ReadFile(strings.TrimSuffix(archive, ".tar.xz") + ".json")
	if err != nil {
		t.Fatal(err)
	}
	if got, want := answer(t, []byte(o.Stdout)), answer(t, expected); !reflect.DeepEqual(got, want) {
		t.Errorf("%s has\n%v\nnot\n%v", m.Binary, got, want)
	}
	m.Terminate(t)
}

// answer is all that a range has shown, but for the raft term, which each start
// raises.
func answer(t *testing.T, text []byte) map[string]any {
	t.Helper()
	var shown map[string]any
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	if err := decoder.Decode(&shown); err != nil {
		t.Fatalf("%v: %s", err, text)
	}
	if header, found := shown["header"].(map[string]any); found {
		delete(header, "raft_term")
	}
	return shown
}

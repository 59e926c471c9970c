package utl

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

const patience = 60 * time.Second

// side is one tool with files of its own.
type side struct{ name, tool, dir string }

// sides prepares equal files for both: a data directory, and a snapshot whole
// and damaged.
func sides(t *testing.T) []side {
	t.Helper()
	ours := harness.SubjectTool("etcdutl")
	m := harness.StartReference(t)
	run := func(words ...string) {
		t.Helper()
		harness.MustRun(t, harness.Etcdctl(m.Endpoint(), words...)...)
	}
	for i := range 30 {
		run("put", fmt.Sprintf("key%d", i%20), strings.Repeat("v", i*i))
	}
	run("del", "key1", "key15")
	run("lease", "grant", "6000")
	run("compact", "12", "--physical") // else the files may hold half of it
	m.AwaitStorageVersion(t)
	file := filepath.Join(t.TempDir(), "snapshot")
	run("snapshot", "save", file)
	m.Terminate(t)
	snapshot, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	rotten := bytes.Clone(snapshot)
	rotten[len(rotten)/2] ^= 1
	both := []side{{"real", harness.Tool("etcdutl"), t.TempDir()}, {"ours", ours, t.TempDir()}}
	for _, s := range both {
		for name, content := range map[string][]byte{
			"whole.db": snapshot, "rotten.db": rotten, "cut.db": snapshot[:len(snapshot)-100], "ten.db": snapshot[:10],
			"zeros.db": make([]byte, 16384), "empty.db": nil,
		} {
			if err := os.WriteFile(filepath.Join(s.dir, name), content, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if err := os.CopyFS(filepath.Join(s.dir, "data"), os.DirFS(m.Dir)); err != nil {
			t.Fatal(err)
		}
	}
	return both
}

// run performs a line in which @ stands for the side's directory.
func (s side) run(line string) harness.Outcome {
	words := []string{s.tool}
	for _, word := range strings.Fields(line) {
		words = append(words, strings.ReplaceAll(word, "@", s.dir))
	}
	return harness.Run(patience, "", nil, words...)
}

var (
	complaint = regexp.MustCompile(`(?m)^Error: .*$`)
	written   = regexp.MustCompile(`, \d+ kB`)
)

// essence is what both must say: logs and help are their own, and so is the
// number of pages in a file that they have written to.
func (s side) essence(line string, o harness.Outcome) string {
	text := fmt.Sprintf("status %d\n%s%s", o.Status, o.Stdout, complaint.FindString(o.Stderr))
	if strings.HasPrefix(line, "snapshot status") && strings.HasSuffix(line, "/member/snap/db") {
		text = written.ReplaceAllString(text, ", SIZE")
	}
	return strings.ReplaceAll(text, s.dir, "@")
}

func compare(t *testing.T, both []side, lines ...string) {
	t.Helper()
	for _, line := range lines {
		want, got := both[0].essence(line, both[0].run(line)), both[1].essence(line, both[1].run(line))
		if got != want {
			t.Errorf("etcdutl %s\nreal: %s\nours: %s", line, want, got)
		}
	}
}

func TestBothSayTheSameOfTheSameFiles(t *testing.T) {
	t.Parallel()
	both := sides(t)
	for _, format := range []string{"simple", "fields", "json", "table", "protobuf", "yaml"} {
		compare(t, both, "snapshot status @/whole.db -w "+format, "hashkv @/data/member/snap/db --write-out="+format)
	}
	compare(t, both,
		"version",
		"hashkv @/data/member/snap/db --rev 12",
		"hashkv @/data/member/snap/db --rev 20",
		"hashkv @/data/member/snap/db --rev 11",
		"hashkv @/data/member/snap/db --rev 3000",
		"hashkv @/data/member/snap/db --rev x",
		"hashkv @/missing.db",
		"hashkv",
		"hashkv a b",
		"snapshot status",
		"snapshot status a b",
		"snapshot status @/missing.db",
		"snapshot status @/zeros.db",
		"snap stat @/whole.db",
		"nonsense",
		"snapshot status @/whole.db --nonsense",
	)
}

func TestBothRefuseToRestoreTheSame(t *testing.T) {
	t.Parallel()
	both := sides(t)
	restore := "snapshot restore @/whole.db --data-dir=@/new "
	compare(t, both,
		"snapshot restore",
		"snapshot restore a b",
		restore+"--bump-revision=5",
		restore+"--mark-compacted",
		restore+"--name=other",
		restore+"--initial-cluster=",
		restore+"--initial-cluster=default=1.2.3.4:1",
		restore+"--initial-cluster=default=http://1.2.3.4",
		restore+"--initial-cluster=default=http://127.0.0.1:1/path",
		restore+"--initial-cluster=default=http://127.0.0.1:1",
		restore+"--initial-cluster=default=http://localhost:2380,b=http://localhost:2380",
		restore+"--initial-advertise-peer-urls=",
		restore+"--wal-dir=@/data",
		"snapshot restore @/whole.db --data-dir=@/data",
		"snapshot restore @/missing.db --data-dir=@/a",
		"snapshot restore @/rotten.db --data-dir=@/b",
		"snapshot restore @/cut.db --data-dir=@/c",
		"snapshot restore @/ten.db --data-dir=@/d",
		"snapshot restore @/empty.db --data-dir=@/e",
		"snapshot restore @/data/member/snap/db --data-dir=@/f",
		"snapshot restore @/data --data-dir=@/g",
	)
	for _, name := range []string{"new", "a", "b", "c", "d", "e", "f", "g"} {
		if _, err := os.Stat(filepath.Join(both[1].dir, name)); err == nil {
			t.Errorf("a restore that failed left %s behind", name)
		}
	}
}

// TestBothRestoreTheSame holds the files against each other: the whole
// database by its hash, and the log byte by byte up to the snapshot's mark, in
// which etcd leaves out a flag that is off.
func TestBothRestoreTheSame(t *testing.T) {
	t.Parallel()
	both := sides(t)
	three := " --name=b --initial-cluster=c=http://127.0.0.1:3,a=http://127.0.0.1:1,b=http://127.0.0.1:2,b=http://127.0.0.1:4" +
		" --initial-advertise-peer-urls=http://127.0.0.1:4,http://127.0.0.1:2 --initial-cluster-token=other"
	for i, flags := range []string{
		"",
		" --initial-memory-map-size=0",
		three,
		three + " --bump-revision=1000000 --mark-compacted",
		" --skip-hash-check --wal-dir=@/wal",
	} {
		to := fmt.Sprintf("@/restored%d", i)
		compare(t, both, "snapshot restore @/whole.db --data-dir="+to+flags, "snapshot status "+to+"/member/snap/db",
			"hashkv "+to+"/member/snap/db")
		wal := strings.Replace(to, "@", "%s", 1) + "/member/wal"
		if strings.Contains(flags, "wal-dir") {
			wal = "%s/wal"
		}
		want, got := firstSegment(t, fmt.Sprintf(wal, both[0].dir)), firstSegment(t, fmt.Sprintf(wal, both[1].dir))
		if !bytes.Equal(got, want) {
			t.Errorf("%s: the log is\n%x, not\n%x", flags, got, want)
		}
	}
}

// firstSegment is all before the last record.
func firstSegment(t *testing.T, dir string) []byte {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(dir, "0000000000000000-0000000000000000.wal"))
	if err != nil {
		t.Fatal(err)
	}
	at := 0
	for {
		next := at + 8 + (int(content[at])|int(content[at+1])<<8+7)&^7
		if content[next] == 0 && content[next+1] == 0 {
			return content[:at]
		}
		at = next
	}
}

func TestBothMendTheSame(t *testing.T) {
	t.Parallel()
	both := sides(t)
	status := "snapshot status @/data/member/snap/db"
	compare(t, both,
		"defrag", "defrag --data-dir=@/missing", "defrag --data-dir=@/data", "hashkv @/data/member/snap/db", status,
		"migrate", "migrate --data-dir=@/data",
		"migrate --data-dir=@/data --target-version=3",
		"migrate --data-dir=@/data --target-version=3.x",
		"migrate --data-dir=@/data --target-version=3.4",
		"migrate --data-dir=@/data --target-version=3.7", status,
		"migrate --data-dir=@/data --target-version=3.6", status,
		"migrate --data-dir=@/data --target-version=3.5", status,
		"migrate --data-dir=@/data --target-version=3.8", status,
		"migrate --data-dir=@/data --target-version=4.0", status,
		"migrate --data-dir=@/data --target-version=3.8 --force", status,
		"migrate --data-dir=@/data --target-version=3.5 --force", status,
		"migrate --data-dir=@/missing --target-version=3.5",
	)
}

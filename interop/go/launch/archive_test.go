package launch

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

const (
	patience = 60 * time.Second

	// mustUseCache makes the JVM end at once where it cannot map its cache.
	mustUseCache = "KVORUM_JAVA_OPTS=-XX:AOTMode=on"

	// nobody is a user that owns nothing.
	nobody = 65534
)

// openDir is a fresh directory that every user may look into.
func openDir(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("", "kvorum launch ")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { os.RemoveAll(dir) })
	harness.Must(t, os.Chmod(dir, 0o755))
	return dir
}

// sh runs a script, which must succeed, and returns what it printed.
func sh(t *testing.T, script string, arguments ...string) string {
	t.Helper()
	out, err := exec.Command("sh", append([]string{"-euc", script, "sh"}, arguments...)...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s\n%v\n%s", script, err, out)
	}
	return string(out)
}

// archive is what the build has left.
func archive(t *testing.T) string {
	t.Helper()
	archives, err := filepath.Glob(filepath.Join(harness.Root(), "dist", "target", "kvorum-*.tar.gz"))
	harness.Must(t, err)
	if len(archives) != 1 {
		t.Skipf("needs the one archive that mvn package leaves in dist/target; there are %d", len(archives))
	}
	return archives[0]
}

// unpacked is the program out of the archive, in a directory with a space in
// its name.
func unpacked(t *testing.T) string {
	t.Helper()
	dir := openDir(t)
	sh(t, `tar -xzf "$1" -C "$2"`, archive(t), dir)
	homes, err := filepath.Glob(filepath.Join(dir, "*"))
	harness.Must(t, err)
	if len(homes) != 1 {
		t.Fatalf("the archive holds %q instead of one directory", homes)
	}
	return homes[0]
}

// bare is a program that runs another as nobody, with an empty environment
// and nothing on its path, where only one directory can be written to.
func bare(t *testing.T, program, writable string, env ...string) string {
	t.Helper()
	if os.Getuid() != 0 || exec.Command("unshare", "--mount", "true").Run() != nil {
		t.Skip("needs root and unshare, to take a program's rights away")
	}
	harness.Must(t, os.Chown(writable, nobody, nobody))
	script := fmt.Sprintf(`#!/bin/sh
exec unshare --mount sh -euc '
  mount --bind "$0" "$0"
  for mount in / /tmp /var /run /dev/shm /home /root; do
    ! mountpoint -q "$mount" || mount -o remount,bind,ro "$mount"
  done
  cd /
  exec setpriv --reuid=%d --regid=%[1]d --clear-groups env -i PATH=/nowhere %s "$@"
' '%s' '%s' "$@"
`, nobody, strings.Join(env, " "), writable, program)
	path := filepath.Join(t.TempDir(), "bare")
	harness.Must(t, os.WriteFile(path, []byte(script), 0o755))
	return path
}

// mustAnswer writes a key and reads it back.
func mustAnswer(t *testing.T, m *harness.Member) {
	t.Helper()
	for _, words := range [][]string{{"put", "greeting", "hello"}, {"get", "greeting"}} {
		o := harness.Run(patience, "", nil, harness.Etcdctl(m.Endpoint(), words...)...)
		if o.Status != 0 || words[0] == "get" && o.Stdout != "greeting\nhello\n" {
			t.Fatalf("%v: status %d\n%s%s", words, o.Status, o.Stdout, o.Stderr)
		}
	}
}

func TestTheArchiveServesOnAMachineThatHasNothingAndCannotBeWrittenTo(t *testing.T) {
	home, data := unpacked(t), openDir(t)
	m := harness.NewMember(t, "ours", bare(t, filepath.Join(home, "bin", "etcd"), data, mustUseCache))
	m.Dir = filepath.Join(data, "member")
	m.Start(t)
	mustAnswer(t, m)

	process := fmt.Sprintf("/proc/%d/", m.Process().Pid())
	java, err := os.Readlink(process + "exe")
	harness.Must(t, err)
	if !strings.HasPrefix(java, home) {
		t.Errorf("it runs on %s", java)
	}
	maps, err := os.ReadFile(process + "maps")
	harness.Must(t, err)
	if !strings.Contains(string(maps), filepath.Join(home, "lib", "etcd.aot")) {
		t.Error("its start-up cache is not mapped")
	}
	m.Terminate(t)
	if status := m.Process().Status(); status != 128+int(syscall.SIGTERM) {
		t.Errorf("status %d after SIGTERM", status)
	}
	for line := range strings.Lines(m.Process().Output()) {
		if !strings.HasPrefix(line, "{") {
			t.Errorf("not a line of the log: %s", line)
		}
	}

	db := filepath.Join(m.Dir, "member", "snap", "db")
	o := harness.Run(patience, "", nil, bare(t, filepath.Join(home, "bin", "bolt"), data), "check", db)
	if o.Status != 0 || o.Stdout != "OK\n" || o.Stderr != "" {
		t.Errorf("bolt check: status %d\n%s%s", o.Status, o.Stdout, o.Stderr)
	}
}

// TestTheCacheServesEverySurrounding also holds the JVM to its silence: what
// --help says is the same each time.
func TestTheCacheServesEverySurrounding(t *testing.T) {
	program := filepath.Join(harness.Root(), "dist", "target", "kvorum", "bin", "etcd")
	usual := harness.Run(patience, "", nil, program, "--help")
	dir := t.TempDir()
	harness.Must(t, os.WriteFile(filepath.Join(dir, ".hotspotrc"), []byte("-XX:+UseG1GC\n"), 0o644))
	for _, c := range []string{
		"TZ=Asia/Tokyo", "LC_ALL=POSIX", "LANG=de_DE.ISO-8859-1", "JAVA_TOOL_OPTIONS=-Dno=matter", "JDK_JAVA_OPTIONS=-Dno=matter",
		"_JAVA_OPTIONS=-Dno=matter", "CLASSPATH=/nowhere", "JAVA_HOME=/nowhere", "TMPDIR=/nowhere",
		"KVORUM_MEMORY=128m", "KVORUM_MEMORY=65g", "KVORUM_MEMORY=2000g", "KVORUM_MEMORY=512Mi", "KVORUM_MEMORY=1GB",
		"KVORUM_MEMORY=0900m",
	} {
		t.Run(c, func(t *testing.T) {
			o := harness.Run(patience, "", []string{c, mustUseCache}, "sh", "-c", `cd "$1" && exec "$2" --help`, "sh", dir, program)
			if o != usual {
				t.Errorf("status %d\n%.500s\n%.500s", o.Status, o.Stdout, o.Stderr)
			}
		})
	}
}

func TestAnAmountOfMemoryThatIsNoneIsRefused(t *testing.T) {
	program := filepath.Join(harness.Root(), "dist", "target", "kvorum", "bin", "etcd")
	for amount, text := range map[string]string{
		"lots":  "KVORUM_MEMORY takes an amount such as 512m, 2g or 536870912, not lots",
		"1.5g":  "not 1.5g",
		"512 m": "not 512 m",
		"64Mi":  "KVORUM_MEMORY is less than the 128m it takes: 64Mi",
	} {
		o := harness.Run(patience, "", []string{"KVORUM_MEMORY=" + amount}, program, "--help")
		if o.Status != 1 || !strings.HasSuffix(o.Stderr, text+"\n") {
			t.Errorf("%s: status %d\n%.500s", amount, o.Status, o.Stderr)
		}
	}
}

func TestACopyThatLostItsTimesHasThemBackAtTheFirstStart(t *testing.T) {
	home := filepath.Join(openDir(t), "copy")
	sh(t, `cp -rL "$1" "$2"`, filepath.Join(harness.Root(), "dist", "target", "kvorum"), home)
	o := harness.Run(patience, "", []string{mustUseCache}, filepath.Join(home, "bin", "etcd"), "--help")
	if o.Status != 0 {
		t.Errorf("status %d\n%s", o.Status, o.Stderr)
	}
	jars, err := filepath.Glob(filepath.Join(home, "lib", "*.jar"))
	harness.Must(t, err)
	for _, jar := range jars {
		info, err := os.Stat(jar)
		harness.Must(t, err)
		if trained := time.Date(2000, 1, 1, 0, 0, 0, 0, time.UTC); !info.ModTime().Equal(trained) {
			t.Errorf("%s is of %v", jar, info.ModTime())
		}
	}
}

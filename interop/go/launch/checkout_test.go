package launch

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// maven stands in for Maven. It notes each build, hangs with a child where a
// file says so, and leaves the build of this repository as its outcome.
const maven = `#!/bin/sh
echo "$$" >>builds
echo '[INFO] Building env 0.1.0-SNAPSHOT                      [1/2]'
start=$(/bin/date -u +%%Y-%%m-%%dT%%H:%%M:%%S.%%3NZ)
if [ -e hang ]; then
  sleep 600 &
  echo "$!" >>builds
  wait
fi
home=$PWD
. dist/checkout.sh
mkdir -p dist/target
new=$(mktemp -d "$PWD/build/new.XXXXXX")
cp -Rl '%[1]s/.' "$new" 2>/dev/null || cp -Rp '%[1]s/.' "$new"
install_build "$new" "$start"
`

// checkout is a small repository with the launchers of this one.
type checkout struct {
	t   *testing.T
	dir string
	env []string
}

func newCheckout(t *testing.T) checkout {
	t.Helper()
	dir := filepath.Join(openDir(t), "a checkout")
	built, err := filepath.EvalSymlinks(filepath.Join(harness.Root(), "dist", "target", "kvorum"))
	harness.Must(t, err)
	sh(t, `
mkdir -p "$2/core/env/src/main" "$2/tools"
cd "$1"
cp -R pom.xml bin "$2"
find dist -name target -prune -o -type f -print | xargs cp --parents -t "$2"
cp --parents core/env/pom.xml libraries/pom.xml "$2"
echo first >"$2/core/env/src/main/Source.java"`, harness.Root(), dir)
	harness.Must(t, os.WriteFile(filepath.Join(dir, "tools", "mvn"), fmt.Appendf(nil, maven, built), 0o755))
	return checkout{t, dir, []string{"PATH=" + filepath.Join(dir, "tools") + ":" + os.Getenv("PATH")}}
}

// withEachToolSet runs a test with this machine's tools, and with BusyBox's
// shell and tools. The second set lacks flock and setsid and has Perl, as macOS does.
func withEachToolSet(t *testing.T, test func(*testing.T, checkout)) {
	t.Run("GNU", func(t *testing.T) { test(t, newCheckout(t)) })
	t.Run("BusyBox", func(t *testing.T) {
		tools := harness.BusyBox(t, "flock", "setsid")
		harness.Needs(t, "perl")
		sh(t, `ln -s "$(command -v perl)" "$1"`, tools)
		c := newCheckout(t)
		for _, scripts := range []string{"bin/*", "dist/build", "tools/mvn"} {
			harness.UseShell(t, filepath.Join(tools, "sh"), c.path(scripts))
		}
		c.env = []string{"PATH=" + c.path("tools") + ":" + tools}
		test(t, c)
	})
}

func (c checkout) path(name string) string { return filepath.Join(c.dir, name) }

func (c checkout) write(name, text string) {
	c.t.Helper()
	harness.Must(c.t, os.WriteFile(c.path(name), []byte(text), 0o644))
}

// run runs one of the programs, which must succeed.
func (c checkout) run(words ...string) harness.Outcome {
	c.t.Helper()
	o := harness.Run(patience, "", c.env, append([]string{c.path(words[0])}, words[1:]...)...)
	if o.Status != 0 {
		c.t.Fatalf("%v: status %d\n%s%s", words, o.Status, o.Stdout, o.Stderr)
	}
	return o
}

// processes are those that Maven was and started, in all builds so far.
func (c checkout) processes() []int {
	c.t.Helper()
	text, err := os.ReadFile(c.path("builds"))
	if err != nil {
		return nil
	}
	var pids []int
	for _, word := range strings.Fields(string(text)) {
		pid, err := strconv.Atoi(word)
		harness.Must(c.t, err)
		pids = append(pids, pid)
	}
	return pids
}

func (c checkout) mustHaveBuilt(times int, when string) {
	c.t.Helper()
	if n := len(c.processes()); n != times {
		c.t.Fatalf("%d builds instead of %d after %s", n, times, when)
	}
}

// await waits until something is so.
func await(t *testing.T, what string, isSo func() bool) {
	t.Helper()
	for deadline := time.Now().Add(patience); !isSo(); time.Sleep(5 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatal("timed out waiting: " + what)
		}
	}
}

func TestACheckoutIsBuiltOnceAndAgainWhenItsSourcesHaveChanged(t *testing.T) {
	withEachToolSet(t, isBuiltOnceAndAfterChanges)
}

func isBuiltOnceAndAfterChanges(t *testing.T, c checkout) {
	const source = "core/env/src/main/Source.java"
	o := c.run("bin/etcd", "--version")
	if !strings.HasPrefix(o.Stdout, "etcd Version: ") {
		t.Errorf("--version says %q", o.Stdout)
	}
	if !strings.Contains(o.Stderr, "building Kvorum from its sources; this happens once") {
		t.Errorf("the first start does not say that it builds: %s", o.Stderr)
	}
	c.mustHaveBuilt(1, "the first start")
	if o := c.run("bin/etcd", "--version"); o.Stderr != "" {
		t.Errorf("the second start says %s", o.Stderr)
	}
	c.mustHaveBuilt(1, "the second start")

	c.write(source, "first\n")
	c.run("bin/etcd", "--version")
	c.mustHaveBuilt(1, "a file was written with what it held")

	c.write(source, "second\n")
	old := time.Now().Add(-time.Hour)
	harness.Must(t, os.Chtimes(c.path(source), old, old))
	if o := c.run("bin/bolt", "--help"); !strings.Contains(o.Stderr, "the sources have changed since this was built") {
		t.Errorf("bolt does not say that it is outdated: %s", o.Stderr)
	}
	c.mustHaveBuilt(1, "bolt was started")
	if o := c.run("bin/etcd", "--version"); !strings.Contains(o.Stderr, "the sources have changed") {
		t.Errorf("an outdated build is replaced without a word: %s", o.Stderr)
	}
	c.mustHaveBuilt(2, "an edit that kept the time of the file")

	harness.Must(t, os.Remove(c.path(source)))
	c.run("bin/etcd", "--version")
	c.mustHaveBuilt(3, "a file was removed")

	c.env = append(c.env, "KVORUM_REBUILD=1")
	c.run("bin/etcd", "--version")
	c.mustHaveBuilt(4, "it was asked for")
}

func TestStartsAtOnceBuildOnce(t *testing.T) { withEachToolSet(t, startsAtOnceBuildOnce) }

func startsAtOnceBuildOnce(t *testing.T, c checkout) {
	outcomes := make(chan harness.Outcome)
	for range 4 {
		go func() { outcomes <- harness.Run(patience, "", c.env, c.path("bin/etcd"), "--version") }()
	}
	for range 4 {
		if o := <-outcomes; o.Status != 0 || !strings.HasPrefix(o.Stdout, "etcd Version: ") {
			t.Errorf("status %d\n%s%s", o.Status, o.Stdout, o.Stderr)
		}
	}
	c.mustHaveBuilt(1, "four starts")
}

func TestNothingOfABuildOutlivesItsStart(t *testing.T) { withEachToolSet(t, nothingOutlivesItsStart) }

func nothingOutlivesItsStart(t *testing.T, c checkout) {
	c.write("hang", "")
	for _, signal := range []syscall.Signal{syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM, syscall.SIGKILL} {
		before := len(c.processes())
		start := harness.Launch(t, []string{c.path("bin/etcd"), "--version"}, append(os.Environ(), c.env...), c.path("log"))
		await(t, "Maven runs", func() bool { return len(c.processes()) == before+2 })
		harness.Must(t, start.AwaitLog("building 1/2: env", patience))
		start.Signal(signal)
		if !start.AwaitExit(patience) {
			t.Fatalf("the start goes on after %v", signal)
		}
		if status := start.Status(); status != 128+int(signal) {
			t.Errorf("status %d after %v", status, signal)
		}
		await(t, fmt.Sprintf("Maven has ended after %v", signal), func() bool {
			for _, pid := range c.processes() {
				// empty once it has ended, even before it is reaped
				if line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)); err == nil && len(line) > 0 {
					return false
				}
			}
			return true
		})
	}
	harness.Must(t, os.Remove(c.path("hang")))
	c.run("bin/etcd", "--version")
}

func TestAMemberServesOnWhileItsBuildIsReplaced(t *testing.T) {
	c := newCheckout(t)
	m := harness.NewMember(t, "ours", c.path("bin/etcd"))
	m.Env = append(os.Environ(), c.env...)
	m.Start(t)
	runsFrom := func() string {
		java, err := os.Readlink(fmt.Sprintf("/proc/%d/exe", m.Process().Pid()))
		harness.Must(t, err)
		return filepath.Dir(filepath.Dir(filepath.Dir(java)))
	}
	first := runsFrom()

	c.write("core/env/src/main/Source.java", "second\n")
	c.run("bin/etcd", "--version")
	harness.Must(t, os.RemoveAll(c.path("dist/target"))) // as mvn clean does
	if o := c.run("bin/bolt", "--help"); o.Stderr != "" {
		t.Errorf("bolt says %s", o.Stderr)
	}
	c.mustHaveBuilt(2, "bolt was started without a newest build")
	// asks for classes that it had no use for yet
	mustAnswer(t, m)
	for _, words := range [][]string{{"defrag"}, {"lease", "grant", "60"}, {"snapshot", "save", c.path("snapshot")}} {
		o := harness.Run(patience, "", nil, harness.Etcdctl(m.Endpoint(), words...)...)
		if o.Status != 0 {
			t.Errorf("%v: status %d\n%s", words, o.Status, o.Stderr)
		}
	}

	m.Terminate(t)
	m.Start(t)
	if second := runsFrom(); second == first {
		t.Error("a new start runs from the build before")
	}
	if _, err := os.Stat(first); !os.IsNotExist(err) {
		t.Errorf("a build that nobody runs from is still there: %v", err)
	}
}

func TestWithoutFlockOldBuildsAreKept(t *testing.T) {
	c := newCheckout(t)
	c.env = []string{"PATH=" + c.path("tools") + ":" + harness.BusyBox(t, "flock"), "KVORUM_REBUILD=1"}
	c.run("bin/etcd", "--version")
	c.run("bin/etcd", "--version")
	if builds, _ := filepath.Glob(c.path("build/kvorum.*/lib")); len(builds) != 2 {
		t.Errorf("the builds are %v", builds)
	}
}

func TestWithoutMavenTheWrapperBuilds(t *testing.T) {
	if _, err := os.Stat("/usr/share/maven"); err != nil || os.Getuid() != 0 {
		t.Skip("needs root and the directory /usr/share/maven, to hide it")
	}
	c := newCheckout(t)
	harness.Must(t, os.Rename(c.path("tools/mvn"), c.path("mvnw")))
	o := harness.Run(patience, "", nil, "unshare", "--mount", "sh", "-c",
		`mount -t tmpfs none /usr/share/maven && exec env -i "$1" --version`, "sh", c.path("bin/etcd"))
	if o.Status != 0 {
		t.Errorf("status %d\n%s", o.Status, o.Stderr)
	}
	c.mustHaveBuilt(1, "a start with only the wrapper")
}

func TestAMachineThatCannotBuildSaysWhatIsMissing(t *testing.T) {
	for hidden, text := range map[string]string{
		"/usr/lib/jvm":     "there is no JDK 25",
		"/usr/share/maven": "there is no Maven",
	} {
		t.Run(text, func(t *testing.T) {
			if _, err := os.Stat(hidden); err != nil || os.Getuid() != 0 {
				t.Skipf("needs root and the directory %s, to hide it", hidden)
			}
			c := newCheckout(t)
			harness.Must(t, os.RemoveAll(c.path("tools")))
			o := harness.Run(patience, "", nil, "unshare", "--mount", "sh", "-c",
				`mount -t tmpfs none "$1" && exec env -i "$2"`, "sh", hidden, c.path("bin/etcd"))
			if o.Status != 1 || !strings.Contains(o.Stderr, text) || strings.Count(o.Stderr, "\n") > 3 {
				t.Errorf("status %d\n%s", o.Status, o.Stderr)
			}
		})
	}
}

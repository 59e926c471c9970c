package launch

import (
	"os"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

// built is the directory of the newest build.
func built() string { return filepath.Join(harness.Root(), "dist", "target", "kvorum") }

// withoutRuntime lays out what the portable archive holds. Its version file is that of another platform.
func withoutRuntime(t *testing.T) string {
	t.Helper()
	home := openDir(t)
	sh(t, `cd "$2"; mkdir lib; cp -R "$1/bin" .; cp "$1"/lib/*.sh lib; ln -s "$1"/lib/kvorum*.jar lib
sed 's,Arch: .*,Arch: plan9/mips,' "$1/lib/version" >lib/version`, built(), home)
	return home
}

// mockJava is the home of a program that claims a version of Java, and prints its arguments instead of running them.
func mockJava(t *testing.T, version string) string {
	t.Helper()
	home := openDir(t)
	harness.Must(t, os.Mkdir(filepath.Join(home, "bin"), 0o755))
	harness.Must(t, os.WriteFile(filepath.Join(home, "bin", "java"), []byte(`#!/bin/sh
case $* in
  *' -version') echo 'openjdk version "`+version+`" 2025-09-16' >&2 ;;
  *) echo "$0 $* LC_ALL=${LC_ALL:-}" ;;
esac`), 0o755))
	return home
}

func TestWithoutCachesOrARuntimeTheProgramsWorkSilently(t *testing.T) {
	portable, uncached := withoutRuntime(t), withoutRuntime(t)
	sh(t, `ln -s "$1/runtime" "$2"; cp "$1/lib/version" "$2/lib"`, built(), uncached)
	for home, javaHome := range map[string]string{portable: filepath.Join(built(), "runtime"), uncached: "/nowhere"} {
		env := []string{"KVORUM_JAVA_HOME=", "JAVA_HOME=" + javaHome}
		m := harness.NewMember(t, "ours", filepath.Join(home, "bin", "etcd"))
		m.Env = append(os.Environ(), env...)
		m.Start(t)
		for _, c := range [][]string{
			{"OK\n", "etcdctl", "--endpoints", m.Endpoint(), "--command-timeout=30s", "put", "k", "v"},
			{"etcdutl version", "etcdutl", "version"},
			{"linux/" + runtime.GOARCH, "etcd", "--version"},
		} {
			o := harness.Run(patience, "", env, append([]string{filepath.Join(home, "bin", c[1])}, c[2:]...)...)
			if o.Status != 0 || !strings.Contains(o.Stdout, c[0]) || o.Stderr != "" {
				t.Errorf("%v: status %d\n%s%s", c, o.Status, o.Stdout, o.Stderr)
			}
		}
		m.Terminate(t)
		if strings.Contains(m.Process().Output(), cacheWarning) {
			t.Errorf("it warns:\n%s", m.Process().Output())
		}
	}
}

func TestWithoutARuntimeTheMachinesJavaIsFoundAndMustBe25(t *testing.T) {
	program := filepath.Join(withoutRuntime(t), "bin", "etcdutl")
	good, old := mockJava(t, "25.0.1"), mockJava(t, "21.0.8")
	for _, c := range []struct{ own, home, path, want string }{
		{good, old, old, good + "/bin/java -"},
		{"", good, old, good + "/bin/java -"},
		{"", "", good, good + "/bin/java -"},
		{old, good, good, "etcdutl: KVORUM_JAVA_HOME is no Java 25: " + old},
		{"", old, good, "etcdutl: JAVA_HOME is no Java 25: " + old},
		{"", "", old, "etcdutl: the java on the PATH is no Java 25: " + old},
		{"", "", "/nowhere", "etcdutl: there is no java on the PATH"},
	} {
		o := harness.Run(patience, "", []string{"KVORUM_JAVA_HOME=" + c.own, "JAVA_HOME=" + c.home, "PATH=" + c.path + "/bin"}, program)
		if !strings.HasPrefix(o.Stdout+o.Stderr, c.want) || (o.Status == 0) != (o.Stderr == "") {
			t.Errorf("%v: status %d\n%s%s", c, o.Status, o.Stdout, o.Stderr)
		}
	}
}

// The system has no /proc, no C.UTF-8, no signal PWR, and no programs but mocks of `locale` and of one that knows the
// size of the memory.
func TestTheLaunchersNeedOnlyAPosixShell(t *testing.T) {
	harness.NeedsNamespaces(t)
	harness.Needs(t, "dash", "busybox", "bash")
	home, java := withoutRuntime(t), mockJava(t, "25")
	sh(t, `sed -i s/PWR/NONE/ "$1"/bin/*`, home)
	for _, shell := range []string{"dash", "busybox ash", "bash --posix"} {
		for _, c := range []struct{ commandLine, mock, prints, want string }{
			{"etcd", "getconf", "32768", " -Dkvorum.memory.limit=1073741824 "},
			{"etcd", "sysctl", "2147483648", " -Dkvorum.memory.limit=2147483648 "},
			{"etcd", "true", "", " -XX:MaxRAMPercentage=50 "},
			{"etcdctl lock name true 3<&- 4<&- 5<&- 6<&- 7</dev/null", "true", "", " -Dkvorum.descriptors=0,1,2,7,"},
			{"etcdutl <&-", "true", "", " dev.kvorum.utl.Main LC_ALL=POSIX\n"},
			{"bolt", "true", "", " dev.kvorum.bolt.tool.BoltTool LC_ALL=POSIX\n"},
		} {
			env := []string{"KVORUM_JAVA_HOME=" + java, "KVORUM_MEMORY=", "LC_ALL=POSIX"}
			o := harness.Run(patience, "", env, "unshare", "--mount", "sh", "-euc", `cd "$1"
mock() { printf '#!/bin/sh\necho %s\n' "$2" >"$1"; chmod +x "$1"; }
mock locale POSIX; mock "$2" "$3"; set -- `+shell+`; shell=$(command -v "$1"); shift
mount -t tmpfs none /usr/lib/locale; mount -t tmpfs none /proc
PATH=$PWD exec "$shell" "$@" "$0"/bin/`+c.commandLine, home, t.TempDir(), c.mock, c.prints)
			if o.Status != 0 || !strings.Contains(o.Stdout, c.want) || o.Stderr != "" {
				t.Errorf("%s %v: status %d\n%s%s", shell, c, o.Status, o.Stdout, o.Stderr)
			}
		}
	}
}

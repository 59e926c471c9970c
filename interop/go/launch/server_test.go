package launch

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

const cacheWarning = "start-up cache is not used"

func pidOf(m *harness.Member) string { return strconv.Itoa(m.Process().Pid()) }

func TestTheServerHasEtcdsNameAndUsesItsCache(t *testing.T) {
	m := harness.StartSubject(t)
	for file, want := range map[string]string{"comm": "etcd\n", "cmdline": "etcd\x00"} {
		got, err := os.ReadFile(filepath.Join("/proc", pidOf(m), file))
		harness.Must(t, err)
		if !strings.HasPrefix(string(got), want) {
			t.Errorf("%s is %.80q", file, got)
		}
	}
	if strings.Contains(m.Process().Output(), cacheWarning) {
		t.Errorf("it warns:\n%s", m.Process().Output())
	}
}

func TestAServerWithoutItsCacheSaysSo(t *testing.T) {
	m := harness.NewMember(t, "ours", harness.Subject())
	m.Env = append(os.Environ(), "KVORUM_JAVA_OPTS=-XX:-UseCompactObjectHeaders")
	harness.Must(t, m.Launch(t).AwaitLog(cacheWarning, patience))
}

// uncachedClasses returns the lines of a log of -Xlog:class+load whose classes are not from the start-up cache.
func uncachedClasses(t *testing.T, log string) (lines []string) {
	loaded, err := os.ReadFile(log)
	harness.Must(t, err)
	for line := range strings.Lines(string(loaded)) {
		if !strings.Contains(line, "source: shared objects file") {
			lines = append(lines, line)
		}
	}
	return lines
}

// While an event loop loads classes from the jar, its other connections wait.
func TestTheJSONGatewayAndDoctorFindTheirClassesInTheStartUpCache(t *testing.T) {
	log := filepath.Join(t.TempDir(), "classes")
	m := harness.NewMember(t, "ours", harness.Subject())
	m.Env = append(os.Environ(), mustUseCache+" -Xlog:class+load:file="+log)
	m.Start(t)
	response, err := http.Post("http://"+m.Endpoint()+"/v3/inspect/report", "application/json", strings.NewReader("{}"))
	harness.Must(t, err)
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		t.Fatal(response.Status)
	}
	packages := regexp.MustCompile(`\] (com\.google\.protobuf|dev\.kvorum\.(api\.doctor|inspect|server\.gateway))\.`)
	missing := slices.DeleteFunc(uncachedClasses(t, log), func(line string) bool { return !packages.MatchString(line) })
	if len(missing) > 25 {
		t.Errorf("%d classes are not in the cache, first:\n%s", len(missing), strings.Join(missing[:25], ""))
	}
}

// Machine code in a cache is for the processor of the build machine. The JVM maps it as the region "Code".
func TestTheCachesHoldNoMachineCode(t *testing.T) {
	for _, program := range []string{"etcd", "etcdctl", "etcdutl", "bolt"} {
		options := "KVORUM_JAVA_OPTS=-Xlog:aot,cds -XX:+UnlockDiagnosticVMOptions -XX:+AOTAdapterCaching"
		o := harness.Run(patience, "", []string{options}, filepath.Join(harness.Root(), "dist", "target", "kvorum", "bin", program), "--help")
		if !strings.Contains(o.Stdout, "(ReadOnly)") || strings.Contains(o.Stdout, "(Code)") {
			t.Errorf("%s: status %d\n%.1500s", program, o.Status, o.Stdout)
		}
	}
}

func TestAConfigFileIsReadFromAnInheritedDescriptor(t *testing.T) {
	o := harness.Run(patience, "", nil, "bash", "-c", `"$0" --config-file /dev/fd/9 9< <(echo 'heartbeat-interval: 900')`, harness.Subject())
	if o.Status != 1 || !strings.Contains(o.Stderr, "--heartbeat-interval[900ms]") {
		t.Errorf("status %d\n%s%s", o.Status, o.Stdout, o.Stderr)
	}
}

func TestTheLowestOfMemoryHighAndMemoryMaxIsTheLimit(t *testing.T) {
	harness.NeedsNamespaces(t)
	if groups, err := os.ReadFile("/proc/self/cgroup"); err != nil || !strings.Contains(string(groups), "0::") {
		t.Skip("needs cgroup v2")
	}
	for _, c := range []struct {
		high, max string
		want      int
	}{{"209715200", "max", 200 << 20}, {"314572800", "209715200", 200 << 20}} {
		// The files are in a private mount, and the JVM only prints its options.
		o := harness.Run(patience, "", []string{"KVORUM_MEMORY=", "KVORUM_JAVA_OPTS=-XshowSettings:properties -version"},
			"unshare", "--mount", "sh", "-euc", `mount -t tmpfs none /sys/fs/cgroup
echo "$1" >/sys/fs/cgroup/memory.high; echo "$2" >/sys/fs/cgroup/memory.max; exec "$0"`, harness.Subject(), c.high, c.max)
		if !strings.Contains(o.Stderr, fmt.Sprintf("kvorum.memory.limit = %d\n", c.want)) {
			t.Errorf("%v: status %d\n%s", c, o.Status, o.Stderr)
		}
	}
}

package launch

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"

	"kvorum.dev/interop/harness"
)

// limitedCollectorThreads returns the ParallelGCThreads that the launcher passes to the JVM, or "".
func limitedCollectorThreads(t *testing.T, memory, option string, commandLine ...string) string {
	env := []string{"KVORUM_MEMORY=" + memory, "KVORUM_JAVA_OPTS=" + option + " -XX:+PrintFlagsFinal -version"}
	o := harness.Run(patience, "", env, commandLine...)
	flag := regexp.MustCompile(`ParallelGCThreads += (\d+) .*\{(.*)\}`).FindStringSubmatch(o.Stdout + o.Stderr)
	if flag == nil {
		t.Fatalf("status %d\n%s", o.Status, o.Stderr)
	}
	if flag[2] != "command line" {
		return ""
	}
	return flag[1]
}

func TestTheMemoryLimitOnlyLowersTheThreadsOfTheJvm(t *testing.T) {
	for _, c := range []struct{ memory, processors, want string }{
		{"128m", "96", "2"}, {"512m", "96", "4"}, {"512m", "3", ""}, {"64g", "96", ""},
	} {
		got := limitedCollectorThreads(t, c.memory, "-XX:ActiveProcessorCount="+c.processors, harness.Subject())
		if got != c.want {
			t.Errorf("%v: %q", c, got)
		}
	}
}

func TestTheLauncherCountsTheProcessorsOfTheAffinityMaskAndTheCgroup(t *testing.T) {
	harness.NeedsNamespaces(t)
	if groups, err := os.ReadFile("/proc/self/cgroup"); err != nil || !strings.Contains(string(groups), "0::") {
		t.Skip("needs cgroup v2")
	}
	for _, c := range []struct{ mask, online, quota, want string }{
		{"0-95", "0-95", "max", "4"}, {"0-2,8,10", "0-95", "max", "4"}, {"0-2,8", "0-95", "max", ""},
		{"0-95", "0-95", "400001", "4"}, {"0-95", "0-95", "400000", ""}, {"0-95", "0-1", "max", ""},
	} {
		// The launcher replaces this shell, and so reads the status file that is mounted for the shell.
		got := limitedCollectorThreads(t, "512m", "", "unshare", "--mount", "sh", "-euc",
			`mount -t tmpfs none /sys/fs/cgroup; cd /sys/fs/cgroup
echo "$2 100000" >cpu.max; printf 'Cpus_allowed_list:\t%s\n' "$1" >status
echo "$3" >online; mount --bind online /sys/devices/system/cpu/online
mount --bind status /proc/$$/status; exec "$0"`, harness.Subject(), c.mask, c.quota, c.online)
		if got != c.want {
			t.Errorf("%v: %q", c, got)
		}
	}
}

func TestASmallMemberOnManyProcessorsStartsFewThreads(t *testing.T) {
	m := harness.NewMember(t, "small", harness.Subject())
	m.Env = append(os.Environ(), "KVORUM_MEMORY=512m", "KVORUM_JAVA_OPTS=-XX:ActiveProcessorCount=96")
	m.Start(t)
	for range 100 {
		// Each connection goes to the next event loop, and each hash to the next worker.
		if _, err := pb.NewMaintenanceClient(m.Dial(t)).HashKV(context.Background(), &pb.HashKVRequest{}); err != nil {
			t.Fatal(err)
		}
	}
	threads, err := os.ReadDir(fmt.Sprintf("/proc/%d/task", m.Process().Pid()))
	if err != nil || len(threads) > 64 {
		t.Errorf("%d threads, %v", len(threads), err)
	}
}

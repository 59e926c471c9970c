package launch

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

// cost is what one run of a tool takes. The memory is at least this test's own,
// which the system counts for a process until it has become the tool.
type cost struct {
	wall, cpu time.Duration
	memoryKiB int64
}

func costOf(t *testing.T, env []string, commandLine ...string) cost {
	t.Helper()
	command := exec.Command(commandLine[0], commandLine[1:]...)
	command.Env = append(os.Environ(), env...)
	var stderr bytes.Buffer
	command.Stderr = &stderr
	begun := time.Now()
	if err := command.Run(); err != nil || stderr.Len() > 0 {
		t.Fatalf("%s: %v\n%s", strings.Join(commandLine, " "), err, &stderr)
	}
	state := command.ProcessState
	return cost{time.Since(begun), state.UserTime() + state.SystemTime(), state.SysUsage().(*syscall.Rusage).Maxrss}
}

// medianCost is that of each figure by itself.
func medianCost(t *testing.T, runs int, env []string, commandLine ...string) cost {
	t.Helper()
	var walls, cpus []time.Duration
	var memories []int64
	for range runs {
		c := costOf(t, env, commandLine...)
		walls, cpus, memories = append(walls, c.wall), append(cpus, c.cpu), append(memories, c.memoryKiB)
	}
	slices.Sort(walls)
	slices.Sort(cpus)
	slices.Sort(memories)
	return cost{walls[runs/2], cpus[runs/2], memories[runs/2]}
}

// TestScriptsCanCallTheToolsAThousandTimes shows what a call costs, beside the
// real tool's. That is a matter of the start-up cache, which the JVM passes over
// without a word when it does not fit: with it, a put takes two thirds at most
// of the processor time that it takes without. Only the long tier compares the times.
func TestScriptsCanCallTheToolsAThousandTimes(t *testing.T) {
	ours := harness.SubjectTool("etcdctl")
	if strings.HasPrefix(ours, harness.Tool("")) {
		t.Skip("needs Kvorum's etcdctl as the tool under test")
	}
	server := harness.StartSubject(t)
	runs := harness.Count(t, "KVORUM_STARTS", 1, 20)
	commands := [][]string{
		{"put", "key", "value", "--endpoints=" + server.Endpoint()},
		{"get", "key", "--endpoints=" + server.Endpoint()},
		{"version"},
		{"help"},
	}
	names := []string{"put", "get", "version", "help", "lock"}
	commands = append(commands, []string{"lock", "name", "--endpoints=" + server.Endpoint(), "true"})
	for _, kind := range []string{"P-256", "RSA"} {
		ca := newIdentity(t, kind, nil)
		proxy := startTLSProxy(t, server, ca, newIdentity(t, kind, ca), nil)
		put := []string{"put", "key", "value", "--endpoints=https://" + proxy.address}
		names, commands = append(names, "put, TLS "+kind), append(commands, append(put, newIdentity(t, kind, ca).flags(ca)...))
	}
	costOf(t, nil, append([]string{ours}, commands[0]...)...) // a checkout may have to be built
	table := fmt.Sprintf("median of %-4d | %-26s | etcd's own\n", runs, "ours")
	for i, command := range commands {
		row := fmt.Sprintf("%-14s", names[i])
		for _, tool := range []string{ours, harness.Tool("etcdctl")} {
			c := medianCost(t, runs, nil, append([]string{tool}, command...)...)
			row += fmt.Sprintf(" | %4d ms %4d ms CPU %3d MB",
				c.wall.Milliseconds(), c.cpu.Milliseconds(), c.memoryKiB/1024)
		}
		table += row + "\n"
	}
	t.Log("\n" + table)

	put := append([]string{ours}, commands[0]...)
	costOf(t, []string{mustUseCache}, put...)
	if !harness.IsLongTier() {
		return
	}
	var cached, plain time.Duration
	const turns = 9
	for range turns { // in turns, so that a change in the machine's speed meets both
		cached += costOf(t, nil, put...).cpu / turns
		plain += costOf(t, []string{"KVORUM_JAVA_OPTS=-XX:AOTMode=off"}, put...).cpu / turns
	}
	if cached > plain*2/3 {
		t.Errorf("a put takes %v of processor time, and %v without the start-up cache: is it taken?", cached, plain)
	}
}

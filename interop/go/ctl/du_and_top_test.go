package ctl

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"kvorum.dev/interop/harness"
)

func TestDuAndTopSayThatEtcdLacksTheirCalls(t *testing.T) {
	etcd := harness.StartReference(t)
	for _, command := range []string{"du", "top"} {
		got := harness.Run(commandTimeout, "", nil,
			harness.SubjectTool("etcdctl"), "--endpoints", etcd.Endpoint(), "--command-timeout=1m", command)
		if got.Status != 4 || !strings.Contains(got.Stderr, "needs a Kvorum member") {
			t.Errorf("%s: %+v", command, got)
		}
	}
}

func TestTopRefreshesOnATerminal(t *testing.T) {
	member := harness.StartSubject(t)
	top := func(flag string, script ...typed) harness.Outcome {
		cmd := exec.Command(harness.SubjectTool("etcdctl"), "--endpoints", member.Endpoint(), "--command-timeout=1m", "top", flag)
		cmd.Env = append(os.Environ(), "TERM=xterm")
		return onTerminal(t, "ours", cmd, script...)
	}
	got := top("--interval=100ms", types("SLOWEST", ""), types("SLOWEST", interrupt))
	if strings.Count(got.Stdout, "\x1b[H") < 2 {
		t.Errorf("fewer than two frames: %q", got.Stdout)
	}
	got = top("--once")
	if got.Status != 0 || strings.Count(got.Stdout, "SLOWEST") != 1 || strings.Contains(got.Stdout, "\x1b") {
		t.Errorf("with --once: status %d, %q", got.Status, got.Stdout)
	}
}

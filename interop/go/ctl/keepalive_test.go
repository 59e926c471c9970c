package ctl

import (
	"fmt"
	"io"
	"net"
	"os/exec"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"kvorum.dev/interop/harness"
)

func TestKeepAliveLeavesASilentEndpointAndSaysWhyItGivesUp(t *testing.T) {
	if harness.SubjectIsReal() {
		t.Skip("etcd's own etcdctl does neither")
	}
	member := harness.StartReference(t)
	var silenceNext atomic.Bool
	endpoints := startRelay(t, member.Endpoint(), &silenceNext) + "," + startRelay(t, member.Endpoint(), &silenceNext)
	lease, err := member.Client(t).Grant(t.Context(), 6)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.CommandContext(t.Context(), harness.SubjectTool("etcdctl"),
		"--endpoints", endpoints, "lease", "keep-alive", fmt.Sprintf("%x", lease.ID))
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	run := &session{x: &target{name: "two relays"}, cmd: cmd, stdout: &output{}, stderr: &output{}}
	cmd.Stdout, cmd.Stderr = run.stdout, run.stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	defer time.AfterFunc(time.Minute, func() { _ = cmd.Process.Kill() }).Stop()

	renewed := fmt.Sprintf("lease %016x keepalived with TTL(6)\n", lease.ID)
	run.await(t, renewed)
	silenceNext.Store(true)
	run.await(t, "TTL(6)\n"+renewed)

	member.Kill()
	if err := cmd.Wait(); err != nil || !strings.HasSuffix(run.stdout.String(), " expired or revoked.\n") {
		t.Errorf("ended with %v after:\n%s", err, run.stdout)
	}
	for _, cause := range []string{"response from 127.0.0.1", "the lease may still exist"} {
		if !strings.Contains(run.stderr.String(), cause) {
			t.Errorf("%q is missing from:\n%s", cause, run.stderr)
		}
	}
}

// startRelay forwards connections to target. The first connection that sends while silenceNext is set stays open, and
// nothing more of it is forwarded.
func startRelay(t *testing.T, target string, silenceNext *atomic.Bool) (address string) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go forward(client, target, silenceNext)
		}
	}()
	return listener.Addr().String()
}

func forward(client net.Conn, target string, silenceNext *atomic.Bool) {
	defer client.Close()
	server, err := net.Dial("tcp", target)
	if err != nil {
		return
	}
	defer server.Close()
	go func() {
		_, _ = io.Copy(client, server)
		_ = client.Close()
	}()
	var to io.Writer = server
	buffer := make([]byte, 4096)
	for {
		n, err := client.Read(buffer)
		if err != nil {
			return
		}
		if silenceNext.CompareAndSwap(true, false) {
			to = io.Discard
		}
		_, _ = to.Write(buffer[:n])
	}
}

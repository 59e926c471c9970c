package ctl

import (
	"bytes"
	"encoding/binary"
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
	lease, err := member.Client(t).Grant(t.Context(), 6)
	if err != nil {
		t.Fatal(err)
	}
	// Only a renewal counts: the other connection can still be in its handshake.
	var silenceNext atomic.Bool
	silences := func(sent []byte) bool {
		return bytes.Contains(sent, binary.AppendUvarint(nil, uint64(lease.ID))) && silenceNext.CompareAndSwap(true, false)
	}
	endpoints := startRelay(t, member.Endpoint(), silences) + "," + startRelay(t, member.Endpoint(), silences)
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

// startRelay forwards connections to target. Once silences is true for what a connection has sent, the connection stays
// open, and nothing more of it is forwarded.
func startRelay(t *testing.T, target string, silences func([]byte) bool) (address string) {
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
			go forward(client, target, silences)
		}
	}()
	return listener.Addr().String()
}

func forward(client net.Conn, target string, silences func([]byte) bool) {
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
		if silences(buffer[:n]) {
			to = io.Discard
		}
		_, _ = to.Write(buffer[:n])
	}
}

package harness

import (
	"bytes"
	"context"
	"io"
	"math"
	"net/http"
	"os"
	"os/exec"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
)

// Dial opens a plain gRPC connection without retries or size limits.
func (m *Member) Dial(tb testing.TB) *grpc.ClientConn {
	tb.Helper()
	conn, err := grpc.NewClient("passthrough:///"+m.Endpoint(),
		grpc.WithTransportCredentials(insecure.NewCredentials()),
		grpc.WithDisableRetry(),
		grpc.WithDefaultCallOptions(
			grpc.MaxCallRecvMsgSize(math.MaxInt32), grpc.MaxCallSendMsgSize(math.MaxInt32)))
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { conn.Close() })
	return conn
}

// Client opens a Go client.
func (m *Member) Client(tb testing.TB) *clientv3.Client { return clientOf(tb, m.Endpoint()) }

func clientOf(tb testing.TB, endpoint string) *clientv3.Client {
	tb.Helper()
	client, err := clientv3.New(clientv3.Config{
		Endpoints:            []string{endpoint},
		DialTimeout:          patience,
		DialKeepAliveTime:    10 * time.Second,
		DialKeepAliveTimeout: patience,
		Logger:               zap.NewNop(),
	})
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { client.Close() })
	return client
}

// Page is what a server shows at a path.
func Page(tb testing.TB, endpoint, path string) string {
	tb.Helper()
	answer, err := http.Get("http://" + endpoint + path)
	if err != nil {
		tb.Fatal(err)
	}
	defer answer.Body.Close()
	text, err := io.ReadAll(answer.Body)
	if err != nil {
		tb.Fatal(err)
	}
	return string(text)
}

// HashKV asks for the hash of all revisions up to one (0 means the newest).
func (m *Member) HashKV(tb testing.TB, revision int64) *pb.HashKVResponse {
	tb.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	answer, err := pb.NewMaintenanceClient(m.Dial(tb)).HashKV(ctx, &pb.HashKVRequest{Revision: revision})
	if err != nil {
		tb.Fatalf("HashKV of %s: %v", m.Name, err)
	}
	return answer
}

// MustHaveHash compares the member's HashKV at a revision (0 means the newest) with that of another member or moment.
func (m *Member) MustHaveHash(tb testing.TB, revision int64, want *pb.HashKVResponse) {
	tb.Helper()
	if got := m.HashKV(tb, revision); got.Hash != want.Hash || got.HashRevision != want.HashRevision {
		tb.Errorf("%s has the HashKV %v, not %v", m.Name, got, want)
	}
}

// Etcdctl is a command line of the real etcdctl that waits for a slow machine:
// by itself it allows two seconds for signing in, and five for a command.
func Etcdctl(endpoint string, words ...string) []string {
	return append([]string{Tool("etcdctl"), "--endpoints=" + endpoint, "--dial-timeout=30s", "--command-timeout=30s"}, words...)
}

// Outcome is what a finished command line has shown.
type Outcome struct {
	Stdout, Stderr string
	Status         int
}

// Succeeded returns the output of a command that must not have failed.
func Succeeded(tb testing.TB, o Outcome) string {
	tb.Helper()
	if o.Status != 0 {
		tb.Fatalf("status %d:\n%s%s", o.Status, o.Stdout, o.Stderr)
	}
	return o.Stdout
}

// MustRun is the output of a program that must succeed.
func MustRun(tb testing.TB, commandLine ...string) string {
	tb.Helper()
	o := Run(5*time.Minute, "", nil, commandLine...)
	if o.Status != 0 {
		tb.Fatalf("%s: status %d\n%s%s", strings.Join(commandLine, " "), o.Status, o.Stdout, o.Stderr)
	}
	return o.Stdout
}

// Run runs a command to its end, killing it when it takes too long.
func Run(timeout time.Duration, stdin string, env []string, commandLine ...string) Outcome {
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, commandLine[0], commandLine[1:]...)
	cmd.Stdin = bytes.NewBufferString(stdin)
	cmd.Env = append(os.Environ(), env...)
	var stdout, stderr bytes.Buffer
	cmd.Stdout, cmd.Stderr = &stdout, &stderr
	_ = cmd.Run()
	status := -1
	if cmd.ProcessState != nil {
		status = cmd.ProcessState.ExitCode()
	}
	return Outcome{stdout.String(), stderr.String(), status}
}

package harness

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// Proxy is a running "etcd gateway" or "etcd grpc-proxy" of the server under test.
type Proxy struct {
	*Process
	Endpoint string // host:port, where it listens
}

// StartProxy runs one of these services in front of a member.
func (m *Member) StartProxy(tb testing.TB, service string, flags ...string) Proxy {
	tb.Helper()
	address := ReserveAddress(tb)
	dir := tb.TempDir()
	commandLine := []string{Subject(), service, "start", "--listen-addr=" + address}
	if !slices.ContainsFunc(flags, func(flag string) bool { return strings.HasPrefix(flag, "--endpoints=") }) {
		commandLine = append(commandLine, "--endpoints="+m.Endpoint())
	}
	ready := "ready to proxy client requests"
	if service == "grpc-proxy" {
		commandLine = append(commandLine, "--data-dir="+filepath.Join(dir, "data"))
		ready = "started gRPC proxy"
	}
	process := Launch(tb, append(commandLine, flags...), nil, filepath.Join(dir, "log"))
	if err := process.AwaitLog(ready, startTimeout); err != nil {
		tb.Fatalf("%s: %v\n%s", service, err, process.Output())
	}
	return Proxy{process, address}
}

// Client opens a Go client.
func (p Proxy) Client(tb testing.TB) *clientv3.Client { return clientOf(tb, p.Endpoint) }

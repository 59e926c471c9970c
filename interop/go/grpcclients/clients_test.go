package grpcclients

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"kvorum.dev/interop/certs"
	"kvorum.dev/interop/harness"
)

const (
	timeout = 2 * time.Minute
	// A script prints this line when it has passed all other checks and has an open watch.
	awaitsStop = "waiting for the stop"
)

// target is a server, and how the clients use it.
type target struct {
	endpoint string
	files    *certs.Files // nil without TLS
	// A client leaves a stream idle for idleSeconds, and sends keepalive pings meanwhile. Only in
	// the long tier is that long enough for a missing acknowledgement to end the stream.
	idleSeconds, pingTimeoutSeconds int
}

func TestTheClientsOfGoPythonAndNodeWork(t *testing.T) {
	harness.Needs(t, "python3", "node")
	libraries := filepath.Join(harness.Root(), "build", "clients")
	if _, err := os.Stat(filepath.Join(libraries, "installed")); err != nil {
		t.Skip("the libraries are not installed: run interop/install-clients")
	}
	protos := filepath.Join(harness.Root(), "core", "protos", "src", "main", "protobuf")
	env := append(os.Environ(), "PROTOS="+protos, "no_grpc_proxy=127.0.0.1", "NODE_PATH="+libraries+"/node_modules",
		"PYTHONPATH="+libraries+"/python:"+protos)

	for _, transport := range []string{"plain", "mutual TLS"} {
		t.Run(transport, func(t *testing.T) {
			t.Parallel()
			m, server := start(t, transport != "plain")
			scripts := map[string]*harness.Process{
				"Python": launch(t, server, env, "python3", "testdata/client.py"),
				"Node":   launch(t, server, env, "node", "testdata/client.js"),
			}
			client := newGoClient(t, server)
			t.Run("Go", client.checkAll)
			watch := client.watch(t, t.Context(), "go/stop")
			for _, script := range scripts {
				_ = script.AwaitLog(awaitsStop, timeout) // its subtest reports a failure
			}

			m.Terminate(t)
			if status := m.Process().Status(); status != 128+int(syscall.SIGTERM) {
				t.Errorf("the server ended with status %d", status)
			}
			lastLine := "all passed"
			if harness.SubjectIsReal() && server.files != nil {
				lastLine = awaitsStop // over TLS, etcd ends its streams without a status
			} else {
				t.Run("Go/graceful stop", func(t *testing.T) { client.checkStopped(t, watch) })
			}
			for name, script := range scripts {
				t.Run(name, func(t *testing.T) {
					if !script.AwaitExit(timeout) || !strings.Contains(script.Output(), lastLine+"\n") {
						t.Error(script.Output())
					}
				})
			}
		})
	}
}

func start(t *testing.T, withTLS bool) (*harness.Member, target) {
	m := harness.NewMember(t, "ours", harness.Subject(), "--grpc-keepalive-min-time=1ms")
	server := target{endpoint: m.Endpoint(), idleSeconds: 1, pingTimeoutSeconds: 60}
	if harness.IsLongTier() {
		server.idleSeconds, server.pingTimeoutSeconds = 35, 10 // Go pings every 10 s at most
	}
	if withTLS {
		files, err := certs.Write(t.TempDir())
		if err != nil {
			t.Fatal(err)
		}
		server.files = &files
		m.Flags = append(m.Flags, "--listen-client-urls=https://"+m.Endpoint(), "--client-cert-auth",
			"--trusted-ca-file="+files.CA, "--cert-file="+files.Cert, "--key-file="+files.Key)
	}
	m.Start(t)
	return m, server
}

func launch(t *testing.T, server target, env []string, commandLine ...string) *harness.Process {
	commandLine = append(commandLine, server.endpoint, fmt.Sprint(server.idleSeconds), fmt.Sprint(server.pingTimeoutSeconds))
	if server.files != nil {
		commandLine = append(commandLine, server.files.CA, server.files.Key, server.files.Cert)
	}
	return harness.Launch(t, commandLine, env, filepath.Join(t.TempDir(), "output"))
}

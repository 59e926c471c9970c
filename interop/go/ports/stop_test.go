package ports

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"strings"
	"syscall"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"

	"kvorum.dev/interop/harness"
)

const (
	requestTimeout = 7 * time.Second
	// longTimeout makes the request timeout 25 s, so that a busy machine can finish the calls.
	longTimeout = "--election-timeout=10000"
	// values of 1 MB together exceed the kernel's buffers.
	values = 12
)

func (s server) dial(t *testing.T) *grpc.ClientConn {
	transport := insecure.NewCredentials()
	if s.config != nil {
		transport = credentials.NewTLS(s.config)
	}
	conn, err := grpc.NewClient("passthrough:///"+s.Endpoint(), grpc.WithTransportCredentials(transport),
		grpc.WithStaticStreamWindowSize(1<<20), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32)))
	harness.Must(t, err)
	t.Cleanup(func() { conn.Close() })
	return conn
}

func (s server) post(path string, body io.Reader) (*http.Response, error) {
	client := http.Client{Transport: &http.Transport{TLSClientConfig: s.config.Clone()}, Timeout: patience}
	got, err := client.Post(s.scheme+"://"+s.httpAddress+path, "application/json", body)
	if err == nil && got.StatusCode != http.StatusOK {
		err = errors.New(got.Status)
	}
	return got, err
}

// beginCalls starts one call of each kind, and returns the functions that finish them.
func beginCalls(t *testing.T, s server) map[string]func() error {
	conn := s.dial(t)
	for i := range values {
		_, err := pb.NewKVClient(conn).Put(t.Context(), &pb.PutRequest{Key: []byte{'v', byte(i)}, Value: make([]byte, 1e6)})
		harness.Must(t, err)
	}
	snapshot, err := pb.NewMaintenanceClient(conn).Snapshot(t.Context(), &pb.SnapshotRequest{})
	harness.Must(t, err)
	_, err = snapshot.Recv()
	harness.Must(t, err)

	large, err := conn.NewStream(t.Context(), &grpc.StreamDesc{}, pb.KV_Range_FullMethodName)
	harness.Must(t, err)
	harness.Must(t, large.SendMsg(&pb.RangeRequest{Key: []byte("v"), RangeEnd: []byte("w")}))
	_, err = large.Header()
	harness.Must(t, err)

	body, rest := io.Pipe()
	posted := make(chan error, 1)
	go func() { _, err := s.post("/v3/kv/put", body); posted <- err }()
	_, err = io.WriteString(rest, `{"key":`)
	harness.Must(t, err)

	largeJSON, err := s.post("/v3/kv/range", strings.NewReader(`{"key":"dg==","range_end":"dw=="}`))
	harness.Must(t, err)

	slow := s.connect(t, s.Endpoint())
	put := slow.openCall("KV/Put")
	harness.Must(t, slow.put()) // so the server has seen the earlier call, too

	return map[string]func() error{
		"put": func() error {
			defer slow.socket.Close()
			_ = slow.WriteData(put, true, putMessage)
			return slow.awaitResponse(put)
		},
		"range": func() error { return large.RecvMsg(&pb.RangeResponse{}) },
		"snapshot": func() (err error) {
			for err == nil {
				_, err = snapshot.Recv()
			}
			if err == io.EOF {
				return nil
			}
			return err
		},
		"put of the gateway": func() error {
			_, _ = io.WriteString(rest, `"YQ=="}`)
			rest.Close()
			return <-posted
		},
		"range of the gateway": func() error {
			all, err := io.ReadAll(largeJSON.Body)
			if err == nil && !bytes.HasSuffix(all, fmt.Appendf(nil, `"%d"}`, values)) {
				return errors.New("incomplete")
			}
			return err
		},
	}
}

// stopDuringCalls lets the calls go on only after the time that a stop takes without them.
func stopDuringCalls(t *testing.T, s server) {
	calls := beginCalls(t, s)
	s.Process().Signal(syscall.SIGTERM)
	time.Sleep(2 * time.Second)
	for name, finish := range calls {
		err := finish()
		// etcd's gateway may have lost its own gRPC connection by the time the body is complete.
		if err != nil && (s.Binary != harness.Reference() || name != "put of the gateway") {
			t.Errorf("%s: the %s failed: %v", s.Name, name, err)
		}
	}
	mustEndCleanly(t, s)
}

func mustEndCleanly(t *testing.T, s server) {
	t.Helper()
	if !s.Process().AwaitExit(patience) || !strings.Contains(s.Process().Output(), "closed etcd server") {
		t.Errorf("%s has not stopped cleanly", s.Name)
	}
}

func TestRunningCallsFinishAtAStop(t *testing.T) {
	harness.LongTier(t)
	for name, kind := range layouts {
		t.Run(name, func(t *testing.T) {
			real, ours := startBoth(t, kind, longTimeout)
			stopDuringCalls(t, real)
			stopDuringCalls(t, ours)
		})
	}
}

func TestRunningCallsFinishAtAStopInACluster(t *testing.T) {
	harness.LongTier(t)
	for _, role := range []string{"leader", "follower"} {
		t.Run(role, func(t *testing.T) {
			for _, m := range harness.StartSubjects(t, 3, longTimeout) {
				status, err := pb.NewMaintenanceClient(m.Dial(t)).Status(t.Context(), &pb.StatusRequest{})
				harness.Must(t, err)
				if (status.Leader == status.Header.MemberId) == (role == "leader") {
					stopDuringCalls(t, server{Member: m, scheme: "http", httpAddress: m.Endpoint()})
					return
				}
			}
			t.Fatal("no member has that role")
		})
	}
}

func TestACallThatNeverEndsGetsTheRequestTimeout(t *testing.T) {
	harness.LongTier(t)
	real, ours := startBoth(t, layout{})
	for _, s := range []server{real, ours} {
		c := s.connect(t, s.Endpoint())
		c.openCall("KV/Put")
		harness.Must(t, c.put())
		took := s.Terminate(t)
		t.Logf("%s stopped in %v", s.Name, took)
		if took < requestTimeout || took > 2*requestTimeout {
			t.Errorf("%s stopped in %v", s.Name, took)
		}
		mustEndCleanly(t, s)
	}
}

func TestWatchesAndRenewalsDelayAStopLessThanEtcds(t *testing.T) {
	harness.LongTier(t)
	for name, kind := range layouts {
		t.Run(name, func(t *testing.T) {
			var took [2]time.Duration
			real, ours := startBoth(t, kind)
			for i, s := range []server{real, ours} {
				c := s.connect(t, s.Endpoint()) // it does not read during the stop
				c.openCall("Watch/Watch")
				c.openCall("Lease/LeaseKeepAlive")
				harness.Must(t, c.put())
				_, err := s.post("/v3/watch", strings.NewReader(`{"create_request":{"key":"dw=="}}`))
				harness.Must(t, err)
				took[i] = s.Terminate(t)
			}
			t.Logf("etcd stopped in %v, ours in %v", took[0], took[1])
			if took[1] > took[0]/2 && !harness.SubjectIsReal() {
				t.Error("too slow")
			}
		})
	}
}

package differential

import (
	"context"
	"encoding/hex"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	otlp "go.opentelemetry.io/proto/otlp/collector/trace/v1"
	common "go.opentelemetry.io/proto/otlp/common/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"kvorum.dev/interop/harness"
)

const (
	callersTrace = "0af7651916cd43dd8448eb211c80319c"
	callersSpan  = "b7ad6b7169203331"
)

// collector takes spans as OpenTelemetry's does, and keeps each as a line
// without its times and ids.
type collector struct {
	otlp.UnimplementedTraceServiceServer
	mutex sync.Mutex
	spans []string
}

func (c *collector) Export(_ context.Context, sent *otlp.ExportTraceServiceRequest) (*otlp.ExportTraceServiceResponse, error) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	for _, service := range sent.ResourceSpans {
		for _, scope := range service.ScopeSpans {
			for _, span := range scope.Spans {
				c.spans = append(c.spans, fmt.Sprintf("%s %s %s %v of %v, in the caller's trace: %v, below its span: %v",
					span.Name, span.Kind, span.Status.GetCode(), attributes(span.Attributes), attributes(service.Resource.Attributes),
					hex.EncodeToString(span.TraceId) == callersTrace, hex.EncodeToString(span.ParentSpanId) == callersSpan))
			}
		}
	}
	return &otlp.ExportTraceServiceResponse{}, nil
}

func attributes(pairs []*common.KeyValue) map[string]string {
	all := map[string]string{}
	for _, pair := range pairs {
		if !strings.HasPrefix(pair.Key, "server.") { // where it listens
			all[pair.Key] = pair.Value.String()
		}
	}
	return all
}

// await returns all spans, sorted, once there are so many.
func (c *collector) await(t *testing.T, count int) []string {
	t.Helper()
	look, deadline := time.Tick(50*time.Millisecond), time.After(time.Minute)
	for {
		c.mutex.Lock()
		spans := slices.Sorted(slices.Values(c.spans))
		c.mutex.Unlock()
		if len(spans) >= count {
			return spans
		}
		select {
		case <-look:
		case <-deadline:
			t.Fatalf("of %d spans came only:\n%s", count, strings.Join(spans, "\n"))
		}
	}
}

func startTraced(t *testing.T, start func(testing.TB, ...string) *harness.Member, rate int) (*clientv3.Client, *collector) {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	c, server := &collector{}, grpc.NewServer()
	otlp.RegisterTraceServiceServer(server, c)
	go server.Serve(listener)
	t.Cleanup(server.Stop)
	m := start(t, "--enable-distributed-tracing", "--distributed-tracing-address="+listener.Addr().String(),
		"--distributed-tracing-service-name=store", "--distributed-tracing-instance-id=one",
		fmt.Sprintf("--distributed-tracing-sampling-rate=%d", rate))
	return m.Client(t), c
}

func TestWhatACallerTracesHasTheSameSpans(t *testing.T) {
	ask := func(start func(testing.TB, ...string) *harness.Member) *collector {
		client, c := startTraced(t, start, 0)
		traced := metadata.AppendToOutgoingContext(t.Context(), "traceparent", "00-"+callersTrace+"-"+callersSpan+"-01")
		// how each was answered is in its span
		client.Put(t.Context(), "not traced", "v")
		pb.NewLeaseClient(client.ActiveConnection()).LeaseGrant(traced, &pb.LeaseGrantRequest{ID: 7, TTL: 600})
		client.Put(traced, "k", "secret")
		client.Get(traced, "k", clientv3.WithPrefix(), clientv3.WithLimit(3), clientv3.WithKeysOnly())
		client.Get(traced, "k", clientv3.WithRev(99))
		client.Txn(traced).If(clientv3.Compare(clientv3.Value("k"), "=", "secret")).
			Then(clientv3.OpPut("l", "secret", clientv3.WithLease(7))).Commit()
		client.Txn(traced).Then(clientv3.OpGet("l")).Commit()
		client.Delete(traced, "k")
		client.Compact(traced, 2)
		client.Revoke(traced, 7)
		client.UserAdd(traced, "ann", "secret")
		return c
	}
	real, ours := ask(harness.StartReference), ask(harness.StartSubject)
	const spans = 19 // of ten calls, and of what nine of them ask
	want, got := strings.Join(real.await(t, spans), "\n"), strings.Join(ours.await(t, spans), "\n")
	if got != want || strings.Contains(got, "secret") {
		t.Errorf("real:\n%s\nours:\n%s", want, got)
	}
}

func TestTheSamplingRateBeginsTraces(t *testing.T) {
	harness.LongTier(t)
	client, c := startTraced(t, harness.StartSubject, 1_000_000)
	if _, err := client.Put(t.Context(), "k", "v"); err != nil {
		t.Fatal(err)
	}
	if spans := c.await(t, 2); !strings.HasPrefix(spans[0], "etcdserverpb.KV/Put ") {
		t.Errorf("traced %v", spans)
	}
}

func TestAMemberServesAndStopsWithoutItsCollector(t *testing.T) {
	for address, warning := range map[string]string{
		harness.ReserveAddress(t): "the collector takes no traces",
		"127.0.0.1:no port":       "nothing is traced",
	} {
		m := harness.StartSubject(t, "--enable-distributed-tracing", "--distributed-tracing-sampling-rate=1000000",
			"--distributed-tracing-address="+address)
		client := m.Client(t)
		for range 2_000 { // more than may wait
			if _, err := client.Get(t.Context(), "k"); err != nil {
				t.Fatal(err)
			}
		}
		if err := m.Process().AwaitLog(warning, time.Minute); err != nil {
			t.Error(err)
		}
		m.Terminate(t)
	}
}

package grpcclients

import (
	"bytes"
	"context"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3lock/v3lockpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding/gzip"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/status"

	"kvorum.dev/interop/harness"
)

// requestLimit is the default of --max-request-bytes. gRPC itself accepts 512 KiB more.
const requestLimit = 1536 << 10

// goClient has the checks for grpc-go. All of them use one connection.
type goClient struct {
	server target
	conn   *grpc.ClientConn
	kv     pb.KVClient
}

func newGoClient(t *testing.T, server target) goClient {
	security := insecure.NewCredentials()
	if server.files != nil {
		config, err := server.files.ClientConfig()
		harness.Must(t, err)
		security = credentials.NewTLS(config)
	}
	conn, err := grpc.NewClient("passthrough:///"+server.endpoint,
		grpc.WithTransportCredentials(security),
		grpc.WithDisableRetry(),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(64<<20)),
		grpc.WithKeepaliveParams(keepalive.ClientParameters{
			Time: 10 * time.Second, Timeout: time.Duration(server.pingTimeoutSeconds) * time.Second,
		}))
	harness.Must(t, err)
	t.Cleanup(func() { conn.Close() })
	return goClient{server, conn, pb.NewKVClient(conn)}
}

func (c goClient) checkAll(t *testing.T) {
	ctx, cancel := context.WithTimeout(t.Context(), timeout)
	defer cancel()
	run := func(name string, check func(*testing.T, context.Context)) {
		t.Run(name, func(t *testing.T) { check(t, ctx) })
	}
	run("unary calls", func(t *testing.T, ctx context.Context) { c.putAndRead(t, ctx, "go/unary", []byte("value")) })
	run("gzip", func(t *testing.T, ctx context.Context) {
		c.putAndRead(t, ctx, "go/gzip", bytes.Repeat([]byte("gzip"), 50_000), grpc.UseCompressor(gzip.Name))
	})
	run("errors", c.errors)
	run("sizes", c.sizes)
	run("deadline and cancellation", c.deadlineAndCancellation)
	run("lease keep-alive", c.leaseKeepAlive)
	run("snapshot", c.snapshot)
	run("concurrent calls and their watch", c.concurrentCalls)
	if c.server.idleSeconds > 10 { // grpc-go does not ping sooner
		run("keepalive pings", c.keepalivePings)
	}
}

func (c goClient) putAndRead(t *testing.T, ctx context.Context, key string, value []byte, options ...grpc.CallOption) {
	_, err := c.kv.Put(ctx, &pb.PutRequest{Key: []byte(key), Value: value}, options...)
	harness.Must(t, err)
	read, err := c.kv.Range(ctx, &pb.RangeRequest{Key: []byte(key)}, options...)
	harness.Must(t, err)
	if len(read.Kvs) != 1 || !bytes.Equal(read.Kvs[0].Value, value) {
		t.Errorf("%s does not have the value that was put", key)
	}
}

func (c goClient) errors(t *testing.T, ctx context.Context) {
	_, err := c.kv.Put(ctx, &pb.PutRequest{})
	expectStatus(t, err, codes.InvalidArgument, "etcdserver: key is not provided")
	err = c.conn.Invoke(ctx, "/etcdserverpb.KV/Größe", &pb.PutRequest{}, &pb.PutResponse{})
	expectStatus(t, err, codes.Unimplemented, "unknown method Größe for service etcdserverpb.KV")
}

func (c goClient) sizes(t *testing.T, ctx context.Context) {
	_, err := c.kv.Put(ctx, &pb.PutRequest{Key: []byte("go/large"), Value: make([]byte, requestLimit+1)})
	expectStatus(t, err, codes.InvalidArgument, "etcdserver: request is too large")
	_, err = c.kv.Put(ctx, &pb.PutRequest{Key: []byte("go/large"), Value: make([]byte, 2*requestLimit)})
	expectStatus(t, err, codes.ResourceExhausted, "larger than max")

	value := make([]byte, requestLimit-1024)
	rand.Read(value)
	c.putAndRead(t, ctx, "go/large", value)
	read := &pb.RequestOp{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: []byte("go/large")}}}
	large, err := c.kv.Txn(ctx, &pb.TxnRequest{Success: []*pb.RequestOp{read, read, read, read, read, read, read, read}})
	harness.Must(t, err)
	for i := range 8 {
		if !bytes.Equal(large.Responses[i].GetResponseRange().Kvs[0].Value, value) {
			t.Errorf("value %d of the large response differs", i)
		}
	}
}

// A call that waits for a lock has a key, which the server deletes when the call is cancelled.
func (c goClient) deadlineAndCancellation(t *testing.T, ctx context.Context) {
	locks, request := v3lockpb.NewLockClient(c.conn), &v3lockpb.LockRequest{Name: []byte("go/lock")}
	_, err := locks.Lock(ctx, request)
	harness.Must(t, err)
	watch := c.watch(t, ctx, "go/lock")
	waiting, cancel := context.WithCancel(ctx)
	defer cancel()
	outcome := make(chan error, 1)
	go func() {
		_, err := locks.Lock(waiting, request)
		outcome <- err
	}()
	expectEvent(t, watch, mvccpb.PUT)
	cancel()
	expectStatus(t, <-outcome, codes.Canceled, "")
	expectEvent(t, watch, mvccpb.DELETE)

	short, cancelShort := context.WithTimeout(ctx, 200*time.Millisecond)
	defer cancelShort()
	_, err = locks.Lock(short, request)
	expectStatus(t, err, codes.DeadlineExceeded, "")
}

func (c goClient) leaseKeepAlive(t *testing.T, ctx context.Context) {
	leases := pb.NewLeaseClient(c.conn)
	lease, err := leases.LeaseGrant(ctx, &pb.LeaseGrantRequest{TTL: 600})
	harness.Must(t, err)
	stream, err := leases.LeaseKeepAlive(ctx)
	harness.Must(t, err)
	for range 3 {
		harness.Must(t, stream.Send(&pb.LeaseKeepAliveRequest{ID: lease.ID}))
		if renewed, err := stream.Recv(); renewed.GetID() != lease.ID || renewed.GetTTL() != 600 {
			t.Fatalf("renewal %v, error %v", renewed, err)
		}
	}
	harness.Must(t, stream.CloseSend())
	if _, err := stream.Recv(); err != io.EOF {
		t.Errorf("the stream ended with %v", err)
	}
}

// A snapshot ends with the SHA-256 of the bytes before it.
func (c goClient) snapshot(t *testing.T, ctx context.Context) {
	stream, err := pb.NewMaintenanceClient(c.conn).Snapshot(ctx, &pb.SnapshotRequest{})
	harness.Must(t, err)
	var all []byte
	for part, err := stream.Recv(); err != io.EOF; part, err = stream.Recv() {
		harness.Must(t, err)
		all = append(all, part.Blob...)
	}
	size := len(all) - sha256.Size
	if size <= 0 || sha256.Sum256(all[:size]) != [sha256.Size]byte(all[size:]) {
		t.Errorf("the snapshot of %d bytes has a wrong checksum", len(all))
	}
}

func (c goClient) concurrentCalls(t *testing.T, ctx context.Context) {
	const calls = 200
	watch := c.watch(t, ctx, "go/many")
	revisions := make([]int64, calls)
	var running sync.WaitGroup
	for i := range calls {
		running.Go(func() {
			put, err := c.kv.Put(ctx, &pb.PutRequest{Key: fmt.Append(nil, "go/many/", i)})
			if err != nil {
				t.Error(err)
			}
			revisions[i] = put.GetHeader().GetRevision()
		})
	}
	running.Wait()
	watched := map[string]int64{}
	for len(watched) < calls && !t.Failed() {
		response, err := watch.Recv()
		harness.Must(t, err)
		for _, event := range response.Events {
			watched[string(event.Kv.Key)] = event.Kv.ModRevision
		}
	}
	for i, revision := range revisions {
		if seen := watched[fmt.Sprint("go/many/", i)]; seen != revision {
			t.Fatalf("put %d has revision %d, and its event has %d", i, revision, seen)
		}
	}
}

func (c goClient) keepalivePings(t *testing.T, ctx context.Context) {
	watch := c.watch(t, ctx, "go/pings")
	time.Sleep(time.Duration(c.server.idleSeconds) * time.Second)
	c.putAndRead(t, ctx, "go/pings/1", []byte("value"))
	expectEvent(t, watch, mvccpb.PUT)
}

// checkStopped expects that the server has announced its stop. A killed server gives only "EOF" or a reset.
func (c goClient) checkStopped(t *testing.T, watch pb.Watch_WatchClient) {
	_, err := watch.Recv()
	expectStatus(t, err, codes.Unavailable, "")
	if text := err.Error(); !strings.Contains(text, "goaway: code: NO_ERROR") && !strings.Contains(text, "etcdserver:") {
		t.Errorf("the watch ended with %v", err)
	}
}

// watch returns a stream with a watcher of all keys under prefix + "/".
func (c goClient) watch(t *testing.T, ctx context.Context, prefix string) pb.Watch_WatchClient {
	stream, err := pb.NewWatchClient(c.conn).Watch(ctx)
	harness.Must(t, err)
	create := &pb.WatchCreateRequest{Key: []byte(prefix + "/"), RangeEnd: []byte(prefix + "0")}
	harness.Must(t, stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}))
	if response, err := stream.Recv(); !response.GetCreated() {
		t.Fatalf("response %v, error %v", response, err)
	}
	return stream
}

func expectEvent(t *testing.T, watch pb.Watch_WatchClient, kind mvccpb.Event_EventType) {
	t.Helper()
	if response, err := watch.Recv(); len(response.GetEvents()) != 1 || response.Events[0].Type != kind {
		t.Fatalf("expected one %v event, got %v, error %v", kind, response, err)
	}
}

func expectStatus(t *testing.T, err error, code codes.Code, text string) {
	t.Helper()
	if status.Code(err) != code || !strings.Contains(status.Convert(err).Message(), text) {
		t.Errorf("expected %v with %q, got %v", code, text, err)
	}
}
